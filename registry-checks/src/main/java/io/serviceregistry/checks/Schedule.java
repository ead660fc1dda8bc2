package io.serviceregistry.checks;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * When a check probes, and how many probes it takes to change its status.
 *
 * <p>A frozen service is critical within {@code max(interval × failures − 2 × timeout, interval + failures × timeout)}, and a second
 * opinion takes one more time-out. With the default time-out and two failures or more, both end before {@code interval × failures}.
 * Time in which the checker stands still, or has no place for a probe, comes on top.
 *
 * @param interval from the start of a probe to the start of the next; probes of one check never overlap
 * @param successes probes in a row that pass or warn, before a critical check does
 * @param failures critical probes in a row, before the check is critical
 */
public record Schedule(Duration interval, Duration timeout, int successes, int failures) {
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(2);
    /** Kept free after the last probe begins: for that probe, for a second opinion, and for the way to the readers. */
    private static final int SPARE_TIMEOUTS = 3;

    public Schedule {
        positive("interval", interval, interval.toMillis());
        positive("timeout", timeout, timeout.toMillis());
        positive("successes", successes, successes);
        positive("failures", failures, failures);
    }

    /** Two seconds, or as much as fits into {@code interval × failures}. Nothing fits with one failure, which may take the interval. */
    public static Duration defaultTimeout(Duration interval, int failures) {
        int retries = failures - 1;
        Duration fitting =
                retries == 0 ? interval : Duration.ofMillis(interval.toMillis() * retries / (retries + SPARE_TIMEOUTS));
        return Collections.min(List.of(fitting, USUAL_TIMEOUT));
    }

    /** The interval after a failure that is not yet the status. No shorter than need be: failures in a row are to outlast a hiccup. */
    Duration intervalInDoubt() {
        Duration fitting = interval.minus(timeout.multipliedBy(SPARE_TIMEOUTS).dividedBy(Math.max(1, failures - 1)));
        return Collections.max(List.of(fitting, Collections.min(List.of(timeout, interval))));
    }

    private static void positive(String name, Object value, long amount) {
        if (amount <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
        }
    }
}
