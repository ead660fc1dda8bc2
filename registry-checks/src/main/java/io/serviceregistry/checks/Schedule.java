package io.serviceregistry.checks;

import java.time.Duration;

/**
 * When a check probes, and how many probes it takes to change its status.
 *
 * @param interval from the start of a probe to the start of the next; probes of one check never overlap
 * @param successes probes in a row that pass or warn, before a critical check does
 * @param failures critical probes in a row, before the check is critical
 */
public record Schedule(Duration interval, Duration timeout, int successes, int failures) {
    public Schedule {
        positive("interval", interval, interval.toMillis());
        positive("timeout", timeout, timeout.toMillis());
        positive("successes", successes, successes);
        positive("failures", failures, failures);
    }

    private static void positive(String name, Object value, long amount) {
        if (amount <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
        }
    }
}
