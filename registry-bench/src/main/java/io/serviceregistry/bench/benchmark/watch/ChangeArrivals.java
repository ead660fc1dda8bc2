package io.serviceregistry.bench.benchmark.watch;

import io.grpc.Status;
import io.serviceregistry.testkit.Unchecked;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Records when each of many streams receives a change. The streams report from any thread, and one thread makes the changes. */
public final class ChangeArrivals {
    private static final long TIMEOUT_SECONDS = 300;

    private final int streams;
    private final CountDownLatch synced;
    private final AtomicLong bytes = new AtomicLong();
    private volatile Round round = new Round(0);
    private volatile @Nullable Status closeStatus; // Set when any stream is closed.

    /** The arrival times of one change at all streams. */
    private record Round(long[] atNanos, CountDownLatch remaining) {
        Round(int streams) {
            this(new long[streams], new CountDownLatch(streams));
        }
    }

    public ChangeArrivals(int streams) {
        this.streams = streams;
        this.synced = new CountDownLatch(streams);
    }

    /** Records that a stream has received its initial state. */
    void onSynced() {
        synced.countDown();
    }

    /** Records that a stream has just received a change in a response of this size. */
    void onChange(int stream, int size) {
        long atNanos = System.nanoTime();
        bytes.addAndGet(size);
        Round current = round;
        if (stream < current.atNanos.length && current.atNanos[stream] == 0) {
            current.atNanos[stream] = atNanos;
            current.remaining.countDown();
        }
    }

    void onClose(Status status) {
        closeStatus = status;
        synced.countDown();
        round.remaining.countDown();
    }

    /** Waits until every stream has received its initial state. */
    public void awaitSynced() {
        await(synced, "their initial state");
    }

    /** Makes a change, waits until all streams have received it, and returns the arrival times in ascending order. */
    public long[] change(Runnable change) {
        Round next = new Round(streams);
        round = next;
        change.run();
        await(next.remaining, "a change");
        return Arrays.stream(next.atNanos).sorted().toArray();
    }

    /** Returns the total size of the change responses that all streams have received so far. */
    public long bytes() {
        return bytes.get();
    }

    int streams() {
        return streams;
    }

    private void await(CountDownLatch latch, String expected) {
        if (!Unchecked.get(() -> latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS))) {
            throw new IllegalStateException(latch.getCount() + " streams did not receive " + expected);
        }
        if (closeStatus != null) {
            throw new IllegalStateException("a stream was closed: " + closeStatus);
        }
    }
}
