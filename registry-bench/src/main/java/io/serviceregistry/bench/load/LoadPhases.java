package io.serviceregistry.bench.load;

import java.time.Duration;

/**
 * The durations of the two phases of a load run.
 *
 * @param warmUp the initial phase, whose calls are not measured
 * @param measure the measurement period
 */
public record LoadPhases(Duration warmUp, Duration measure) {
    public LoadPhases {
        if (warmUp.isNegative() || measure.isNegative() || measure.isZero()) {
            throw new IllegalArgumentException(
                    "warmUp, measure: " + warmUp + ", " + measure + " (expected: >= 0 and > 0)");
        }
    }

    public static LoadPhases ofSeconds(double warmUp, double measure) {
        return new LoadPhases(duration(warmUp), duration(measure));
    }

    public Duration total() {
        return warmUp.plus(measure);
    }

    private static Duration duration(double seconds) {
        return Duration.ofNanos(Math.round(seconds * 1e9));
    }
}
