package io.serviceregistry.bench.watch;

import io.grpc.Channel;
import io.grpc.Status;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Opens many identical watches and records when each of them receives a change. Not thread-safe. */
final class FanOut implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 300;

    private final List<CountedWatch> watches = new ArrayList<>();
    private final CountDownLatch synced;
    private final AtomicLong bytes = new AtomicLong();
    private volatile Round round = new Round(0);
    private volatile @Nullable Status end; // Set when any watch is closed.

    /** The arrival times of one change at all watches. */
    private static final class Round {
        private final long[] atNanos;
        private final CountDownLatch left;

        Round(int watches) {
            this.atNanos = new long[watches];
            this.left = new CountDownLatch(watches);
        }
    }

    /** Opens the watches, spread over the channels, and waits until each has received its initial snapshot. */
    FanOut(List<? extends Channel> channels, WatchRequest request, int count) {
        this.synced = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            int number = i;
            watches.add(CountedWatch.open(channels.get(i % channels.size()), request, new CountedWatch.Reader() {
                @Override
                public void synced() {
                    synced.countDown();
                }

                @Override
                public void changed(int size, long atNanos) {
                    told(number, size, atNanos);
                }

                @Override
                public void ended(Status status) {
                    end = status;
                    synced.countDown();
                    round.left.countDown();
                }
            }));
        }
        await(synced, "their snapshot");
    }

    private void told(int number, int size, long atNanos) {
        bytes.addAndGet(size);
        Round current = round;
        if (number < current.atNanos.length && current.atNanos[number] == 0) {
            current.atNanos[number] = atNanos;
            current.left.countDown();
        }
    }

    /** Makes a change, waits until all watches have received it, and returns the arrival times in ascending order. */
    long[] change(Runnable change) {
        Round next = new Round(watches.size());
        round = next;
        change.run();
        await(next.left, "a change");
        long[] told = next.atNanos.clone();
        Arrays.sort(told);
        return told;
    }

    /** Returns the total size of the change responses that all watches have received so far. */
    long bytes() {
        return bytes.get();
    }

    private void await(CountDownLatch latch, String what) {
        try {
            if (!latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(latch.getCount() + " watches did not receive " + what);
            }
            if (end != null) {
                throw new IllegalStateException("a watch was closed: " + end);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        watches.forEach(CountedWatch::cancel);
    }
}
