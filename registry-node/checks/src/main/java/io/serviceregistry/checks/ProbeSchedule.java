package io.serviceregistry.checks;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The interval, timeout and thresholds of a health check.
 *
 * <p>A hung service becomes critical within {@code max(interval × failures − 2 × timeout, interval + failures × timeout)}, and confirmation
 * by a second node takes one more timeout. With the default timeout and at least two failures, both finish within
 * {@code interval × failures}. Time in which the checker is paused or the probe is queued is additional.
 *
 * @param interval the time between the starts of two probes; probes of one check never overlap
 * @param successes the number of consecutive passing or warning probes after which a critical check recovers
 * @param failures the number of consecutive critical probes after which the check becomes critical
 */
public record ProbeSchedule(Duration interval, Duration timeout, int successes, int failures) {
    private static final Duration MAX_DEFAULT_TIMEOUT = Duration.ofSeconds(2);
    /** Number of timeouts reserved after the last probe starts: for that probe, for a second node's confirmation, and for propagation. */
    private static final int RESERVED_TIMEOUTS = 3;

    public ProbeSchedule {
        positive("interval", interval, interval.toMillis());
        positive("timeout", timeout, timeout.toMillis());
        positive("successes", successes, successes);
        positive("failures", failures, failures);
    }

    /**
     * Returns the default probe timeout: the longest that detects a failure within {@code interval × failures}, but at most two seconds.
     * With a threshold of one failure no timeout achieves that, and the interval is the limit.
     */
    public static Duration defaultTimeout(Duration interval, int failures) {
        int retries = failures - 1;
        Duration fitting = retries == 0
                ? interval
                : Duration.ofMillis(interval.toMillis() * retries / (retries + RESERVED_TIMEOUTS));
        return Collections.min(List.of(fitting, MAX_DEFAULT_TIMEOUT));
    }

    /**
     * Returns the probe interval after a failure that has not yet met the threshold. It is as long as the detection deadline allows, so
     * that a brief outage does not fail the check.
     */
    Duration retryInterval() {
        Duration fitting =
                interval.minus(timeout.multipliedBy(RESERVED_TIMEOUTS).dividedBy(Math.max(1, failures - 1)));
        return Collections.max(List.of(fitting, Collections.min(List.of(timeout, interval))));
    }

    private static void positive(String name, Object value, long amount) {
        if (amount <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
        }
    }
}
