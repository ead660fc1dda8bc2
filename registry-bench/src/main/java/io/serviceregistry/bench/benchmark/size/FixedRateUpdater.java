package io.serviceregistry.bench.benchmark.size;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.RegistryClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Updates instances at a fixed rate without waiting for responses, and records the latency of each update from its scheduled time. Runs on
 * its own thread until it is closed.
 */
final class FixedRateUpdater implements AutoCloseable {
    /** The scheduled time of an update, and the latency from that time until it was acknowledged. */
    record Change(long dueNanos, long latencyNanos) {}

    private final RegistryClient client;
    private final long intervalNanos;
    private final List<Change> changes = new ArrayList<>(); // Guarded by itself; the same lock guards failed.
    private int failed;
    private volatile boolean closed;
    private final Thread thread = new Thread(this::write, "steady-writer");

    FixedRateUpdater(RegistryClient client, int perSecond) {
        this.client = client;
        this.intervalNanos = 1_000_000_000L / perSecond;
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the acknowledged updates that were scheduled between the two times. */
    List<Change> between(long fromNanos, long toNanos) {
        synchronized (changes) {
            return changes.stream()
                    .filter(change -> change.dueNanos() - fromNanos >= 0 && change.dueNanos() - toNanos < 0)
                    .toList();
        }
    }

    /** Returns the number of updates that were rejected or timed out. */
    int failed() {
        synchronized (changes) {
            return failed;
        }
    }

    private void write() {
        InstanceNames names = new InstanceNames(SizeBenchmark.PREFIX);
        long due = System.nanoTime();
        for (int number = 0; !closed; number++, due += intervalNanos) {
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            long wasDue = due;
            InstanceKey key = InstanceKey.of(names.service(number % SizeBenchmark.WRITTEN_SERVICES), "i-0");
            client.async()
                    .update(InstanceUpdate.of(key).withWeight(1 + number % 1_000))
                    .whenComplete((done, failure) -> onComplete(wasDue, failure == null));
        }
    }

    private void onComplete(long dueNanos, boolean acknowledged) {
        long latency = System.nanoTime() - dueNanos;
        synchronized (changes) {
            if (acknowledged) {
                changes.add(new Change(dueNanos, latency));
            } else {
                failed++;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
