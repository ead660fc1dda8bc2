package io.serviceregistry.bench.robustness.workload;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The service names on which a group of clients contends. They change every few seconds, which bounds the size of each partition in the
 * linearizability search.
 *
 * @param count the number of services in use at a time
 */
public record ContendedServiceNames(String name, int count) {
    private static final long EPOCH_NANOS = Duration.ofSeconds(4).toNanos();

    /** Returns a random one of the service names that are in use at the given recording time. */
    String any(long nanos, RandomGenerator random) {
        return name + '-' + nanos / EPOCH_NANOS + '-' + random.nextInt(count);
    }
}
