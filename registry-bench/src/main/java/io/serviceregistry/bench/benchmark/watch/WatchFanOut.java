package io.serviceregistry.bench.benchmark.watch;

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
final class WatchFanOut implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 300;

    private final List<RawWatch> watches = new ArrayList<>();
    private final CountDownLatch synced;
    private final AtomicLong bytes = new AtomicLong();
    private volatile Round round = new Round(0);
    private volatile @Nullable Status closeStatus; // Set when any watch is closed.

    /** The arrival times of one change at all watches. */
    private static final class Round {
        private final long[] atNanos;
        private final CountDownLatch remaining;

        Round(int watches) {
            this.atNanos = new long[watches];
            this.remaining = new CountDownLatch(watches);
        }
    }

    /** Opens the watches, spread over the channels, and waits until each has received its initial snapshot. */
    WatchFanOut(List<? extends Channel> channels, WatchRequest request, int count) {
        this.synced = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            int number = i;
            watches.add(RawWatch.open(channels.get(i % channels.size()), request, new RawWatch.Observer() {
                @Override
                public void onSynced() {
                    synced.countDown();
                }

                @Override
                public void onChange(int size, long atNanos) {
                    recordArrival(number, size, atNanos);
                }

                @Override
                public void onClosed(Status status) {
                    closeStatus = status;
                    synced.countDown();
                    round.remaining.countDown();
                }
            }));
        }
        await(synced, "their snapshot");
    }

    private void recordArrival(int number, int size, long atNanos) {
        bytes.addAndGet(size);
        Round current = round;
        if (number < current.atNanos.length && current.atNanos[number] == 0) {
            current.atNanos[number] = atNanos;
            current.remaining.countDown();
        }
    }

    /** Makes a change, waits until all watches have received it, and returns the arrival times in ascending order. */
    long[] change(Runnable change) {
        Round next = new Round(watches.size());
        round = next;
        change.run();
        await(next.remaining, "a change");
        long[] recordArrival = next.atNanos.clone();
        Arrays.sort(recordArrival);
        return recordArrival;
    }

    /** Returns the total size of the change responses that all watches have received so far. */
    long bytes() {
        return bytes.get();
    }

    private void await(CountDownLatch latch, String expected) {
        try {
            if (!latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(latch.getCount() + " watches did not receive " + expected);
            }
            if (closeStatus != null) {
                throw new IllegalStateException("a watch was closed: " + closeStatus);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        watches.forEach(RawWatch::cancel);
    }
}
