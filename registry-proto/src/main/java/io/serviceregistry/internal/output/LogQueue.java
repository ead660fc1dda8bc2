package io.serviceregistry.internal.output;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines in order on a background thread, so that a stalled reader blocks no other thread. Thread-safe.
 *
 * <p>If the queue is full, lines are dropped until it is empty again, and their number is then reported. A slow reader therefore gets long
 * runs of consecutive lines, and each report stands in the place of the lines that it counts.
 */
public final class LogQueue {
    /** Holds about 20,000 ordinary lines, such as those of a mass expiry in a large registry. */
    public static final int MAX_BYTES = 4 << 20;

    /** The approximate memory of a queued line, without its text. */
    private static final int LINE_OVERHEAD_BYTES = 96;

    private record Line(long bytes, Runnable write) {}

    private final String threadName;
    private final Duration keepAlive;
    private final LongConsumer reportDropped;

    // All guarded by this. A line stays in the queue while it is written.
    private final Queue<Line> lines = new ArrayDeque<>();
    private long queuedBytes;
    private long dropped;
    private long unreported;
    private boolean running;

    /**
     * @param keepAlive how long the thread waits for another line before it ends; the next line then starts a new one
     * @param reportDropped called on the background thread with the number of lines dropped since its last call; may add a line
     */
    public LogQueue(String threadName, Duration keepAlive, LongConsumer reportDropped) {
        this.threadName = threadName;
        this.keepAlive = keepAlive;
        this.reportDropped = reportDropped;
    }

    /** Queues the action that writes a line of the given size, or drops it. An empty queue accepts a line of any size. */
    public synchronized void add(long bytes, Runnable write) {
        if (unreported > 0 || (!lines.isEmpty() && queuedBytes + bytes > MAX_BYTES)) {
            unreported++;
            dropped++;
        } else {
            append(new Line(bytes + LINE_OVERHEAD_BYTES, write));
        }
        start();
    }

    /** Starts the thread unless it is running. If no thread can be created, the next call tries again. */
    public synchronized void start() {
        if (!running) {
            Thread thread = new Thread(null, this::writeLines, threadName, 0, false);
            thread.setDaemon(true);
            try {
                thread.start();
                running = true;
            } catch (OutOfMemoryError ignored) {
                // The caller may be reporting this very shortage, and must be able to continue.
            }
        }
    }

    /** Returns a stream that queues each write as one line for {@code target}. Its {@code flush} does not wait. */
    public OutputStream streamTo(PrintStream target) {
        return new OutputStream() {
            @Override
            public void write(int octet) {
                write(new byte[] {(byte) octet}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                byte[] line = Arrays.copyOfRange(bytes, offset, offset + length);
                add(length, () -> {
                    target.writeBytes(line);
                    target.flush();
                });
            }
        };
    }

    /** Returns the number of lines that have been dropped. */
    public synchronized long dropped() {
        return dropped;
    }

    /** Waits until all lines are written, but no longer than the timeout. Returns early if the calling thread is interrupted. */
    public synchronized void flush(Duration timeout) {
        try {
            awaitWhile(() -> !lines.isEmpty(), timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void append(Line line) {
        lines.add(line);
        queuedBytes += line.bytes();
        notifyAll();
    }

    private void writeLines() {
        for (Line line = next(); line != null; line = next()) {
            try {
                line.write().run();
            } catch (RuntimeException | Error ignored) {
                // The log is the only place where its own failure could be reported. Later lines may succeed.
            }
            remove();
        }
    }

    /** Returns the next line, or null if the thread must end. */
    private synchronized @Nullable Line next() {
        try {
            awaitWhile(lines::isEmpty, keepAlive);
        } catch (InterruptedException ignored) {
            // Only ends the wait: this class owns the thread.
        }
        running = !lines.isEmpty();
        return lines.peek();
    }

    private synchronized void remove() {
        queuedBytes -= lines.remove().bytes();
        if (lines.isEmpty()) {
            long count = unreported;
            unreported = 0;
            if (count > 0) {
                append(new Line(0, () -> reportDropped.accept(count)));
            }
            notifyAll();
        }
    }

    private synchronized void awaitWhile(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        long leftNanos = timeout.toNanos();
        while (leftNanos > 0 && condition.getAsBoolean()) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            leftNanos = timeout.toNanos() - (System.nanoTime() - startNanos);
        }
    }
}
