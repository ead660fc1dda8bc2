package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.load.LoadPhases;

/**
 * The rate, duration and sample counts of the visibility benchmark.
 *
 * @param callsPerSecond the rate of registrations, and also of echo calls
 * @param phases the warm-up and measurement periods of the registrations
 * @param pollEvery one in this many registrations is polled for with local reads
 * @param expiries the number of measured lease expiries, which follow a quarter as many for warm-up
 */
record VisibilityBenchmarkSettings(double callsPerSecond, LoadPhases phases, int pollEvery, int expiries) {
    /** The maximum number of calls in flight; enough that none waits for another. */
    static final int CALLERS = 10_000;

    VisibilityBenchmarkSettings {
        if (!(callsPerSecond > 0) || pollEvery < 1 || expiries < 0) {
            throw new IllegalArgumentException("callsPerSecond, pollEvery, lapses: " + callsPerSecond + ", " + pollEvery
                    + ", " + expiries + " (expected: > 0, >= 1 and >= 0)");
        }
    }

    long warmUpCalls() {
        return Math.round(phases.warmUp().toNanos() / 1e9 * callsPerSecond);
    }

    /** Returns the total number of registrations, including the warm-up. */
    long calls() {
        return Math.round(phases.total().toNanos() / 1e9 * callsPerSecond);
    }

    int warmUpExpiries() {
        return expiries / 4;
    }
}
