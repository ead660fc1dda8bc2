package io.serviceregistry.bench.benchmark.features;

import io.serviceregistry.testkit.Unchecked;
import java.util.function.LongSupplier;

/** Times a call, except for its preparation and the check of its response. Not thread-safe. */
final class Stopwatch {
    private final LongSupplier nanos;
    private long excludedNanos;

    Stopwatch(LongSupplier nanos) {
        this.nanos = nanos;
    }

    double millis(Runnable call) {
        excludedNanos = 0;
        long startNanos = nanos.getAsLong();
        call.run();
        return (nanos.getAsLong() - startNanos - excludedNanos) / 1e6;
    }

    /** Runs a part of the call that does not count. Such parts may be nested. */
    <T> T exclude(Unchecked.Query<T> part) {
        long startNanos = nanos.getAsLong() - excludedNanos;
        T result = Unchecked.get(part);
        excludedNanos = nanos.getAsLong() - startNanos;
        return result;
    }
}
