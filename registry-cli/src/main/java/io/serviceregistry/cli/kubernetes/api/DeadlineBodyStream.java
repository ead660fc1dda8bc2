package io.serviceregistry.cli.kubernetes.api;

import io.serviceregistry.cli.time.CliClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The body of an HTTP response, whose reads fail after a deadline. The request timeout of the JDK's client covers only the headers, so its
 * own streams would block forever on a silent connection. One thread reads; at most one batch of buffers waits for it.
 */
final class DeadlineBodyStream extends InputStream implements Flow.Subscriber<List<ByteBuffer>> {
    /** Several times the 1.5 MiB that etcd stores for one object, because JSON is larger than the stored form. */
    static final int MAX_OBJECT_BYTES = 8 << 20;

    /** A batch of buffers, a failure, or the end of the body if it has neither. */
    private record Signal(
            @Nullable List<ByteBuffer> buffers, @Nullable Throwable failure) {}

    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CliClock clock;
    private final long deadlineNanos;
    private Iterator<ByteBuffer> buffers = Collections.emptyIterator();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long objectBytes;
    private boolean complete;

    DeadlineBodyStream(CliClock clock, long deadlineNanos) {
        this.clock = clock;
        this.deadlineNanos = deadlineNanos;
    }

    /** Restarts the count of bytes that {@link #MAX_OBJECT_BYTES} limits. */
    void startObject() {
        objectBytes = 0;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (!buffer.hasRemaining()) {
            if (buffers.hasNext()) {
                buffer = buffers.next();
            } else if (complete) {
                return -1;
            } else {
                awaitSignal();
            }
        }
        int count = Math.min(length, buffer.remaining());
        objectBytes += count;
        if (objectBytes > MAX_OBJECT_BYTES) {
            throw new IOException("an object in the response exceeds " + (MAX_OBJECT_BYTES >> 20) + " MiB");
        }
        buffer.get(into, offset, count);
        return count;
    }

    /** Closes the connection, unless the body was read to its end. */
    @Override
    public void close() {
        if (!complete) {
            var unused = subscription.thenAccept(Flow.Subscription::cancel);
        }
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription.complete(started);
        started.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> batch) {
        signals.add(new Signal(batch, null));
    }

    @Override
    public void onError(Throwable failure) {
        signals.add(new Signal(null, failure));
    }

    @Override
    public void onComplete() {
        signals.add(new Signal(null, null));
    }

    private void awaitSignal() throws IOException {
        Signal signal;
        try {
            long remainingNanos = deadlineNanos - clock.monotonicNanos();
            signal = remainingNanos > 0 ? signals.poll(remainingNanos, TimeUnit.NANOSECONDS) : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        if (signal == null) {
            throw new HttpTimeoutException("the response timed out");
        }
        if (signal.failure() != null) {
            throw new IOException("the connection was lost", signal.failure());
        }
        if (signal.buffers() == null) {
            complete = true;
        } else {
            buffers = signal.buffers().iterator();
            subscription.join().request(1);
        }
    }
}
