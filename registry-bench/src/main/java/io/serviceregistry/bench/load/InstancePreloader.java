package io.serviceregistry.bench.load;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Registers the instances that a workload needs before its measurement starts. */
public final class InstancePreloader {
    private static final int CALLERS = 128;

    private InstancePreloader() {}

    /**
     * Registers the next {@code instances} names, blocks until all are acknowledged, and returns their lease ids.
     *
     * @throws IllegalStateException if a registration fails, because that would leave a gap in the names
     */
    public static long[] register(LoadTarget target, InstanceNameGenerator names, int instances) {
        long[] leases = new long[instances];
        AtomicInteger granted = new AtomicInteger();
        List<SimulatedLoadClient> callers = IntStream.range(0, Math.min(CALLERS, instances))
                .mapToObj(i -> target.registerCaller(i, names, leaseId -> leases[granted.getAndIncrement()] = leaseId))
                .toList();
        LoadDriver.preload(callers, instances);
        return leases;
    }
}
