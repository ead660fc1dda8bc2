package io.serviceregistry.bench.load;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** Registers the instances that a workload needs before its measurement starts. */
public final class InstancePreloader {
    private static final int CALLERS = 128;

    private InstancePreloader() {}

    /**
     * Registers the next {@code instances} names, blocks until all are acknowledged, and returns their lease ids.
     *
     * @throws IllegalStateException if a registration fails, because that would leave a gap in the names
     */
    public static long[] register(LoadTarget target, InstanceNames names, int instances) {
        LeaseCollector collector = new LeaseCollector(instances);
        for (int i = 0; i < Math.min(CALLERS, instances); i++) {
            new RegistrationLoop(target.registerCaller(i, names, collector), collector).next();
        }
        return collector.await();
    }

    private static final class LeaseCollector implements LongConsumer {
        private final long[] leases;
        private final AtomicInteger claimed = new AtomicInteger();
        private int granted; // Guarded by this, as is failure.
        private String failure = "";

        LeaseCollector(int instances) {
            this.leases = new long[instances];
        }

        boolean claim() {
            return claimed.getAndIncrement() < leases.length;
        }

        @Override
        public synchronized void accept(long leaseId) {
            leases[granted++] = leaseId;
            if (granted == leases.length) {
                notifyAll();
            }
        }

        synchronized void fail(String reason) {
            failure = reason;
            notifyAll();
        }

        synchronized long[] await() {
            try {
                while (granted < leases.length && failure.isEmpty()) {
                    wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while registering", e);
            }
            if (granted < leases.length) {
                throw new IllegalStateException("registered " + granted + " of " + leases.length + ": " + failure);
            }
            return Arrays.copyOf(leases, leases.length);
        }
    }

    private record RegistrationLoop(LoadCaller caller, LeaseCollector collector) implements LoadCaller.Completion {
        void next() {
            if (collector.claim()) {
                caller.call(this);
            }
        }

        @Override
        public void onSuccess(int items) {
            next();
        }

        @Override
        public void onFailure(String reason) {
            collector.fail(reason);
        }
    }
}
