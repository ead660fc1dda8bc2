package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Recognizes a load balancer by its regular readiness checks. A script that waits for the node to start is not one, because it stops at the
 * first success. Thread-safe and non-blocking.
 */
public final class ReadinessCheckTracker {
    /** Covers a whole round of checks by dozens of load balancers. */
    private static final int MAX_CHECKS = 64;

    private static final int MIN_CHECKS = 3;

    /** A shorter series of checks is a burst, such as that of a script that waits for several nodes. */
    private static final long MIN_SERIES_NANOS = Duration.ofMillis(1_500).toNanos();

    private final Clock clock;
    private final Deque<Long> passedNanos = new ArrayDeque<>();
    private long failures;

    ReadinessCheckTracker(Clock clock) {
        this.clock = clock;
    }

    public synchronized void onCheck(boolean passed) {
        if (!passed) {
            failures++;
            return;
        }
        if (passedNanos.size() == MAX_CHECKS) {
            passedNanos.removeLast();
        }
        passedNanos.addFirst(clock.monotonicNanos());
    }

    /** Returns the number of checks that have found the node not ready. */
    public synchronized long failures() {
        return failures;
    }

    /**
     * Returns the time within which the next check must arrive, or empty if the node is not checked regularly. That time ends two
     * intervals after the last check, because a check may be late.
     *
     * @param maxInterval the longest time between two checks that counts as regular
     */
    public synchronized Optional<Duration> findTimeToNextCheck(Duration maxInterval) {
        if (passedNanos.isEmpty()) {
            return Optional.empty();
        }
        long last = passedNanos.getFirst();
        long first = last;
        long interval = 0;
        int checks = 0;
        for (long nanos : passedNanos) {
            if (first - nanos > maxInterval.toNanos()) {
                break;
            }
            interval = Math.max(interval, first - nanos);
            first = nanos;
            checks++;
        }
        boolean regular = checks == MAX_CHECKS || (checks >= MIN_CHECKS && last - first >= MIN_SERIES_NANOS);
        long leftNanos = last + 2 * interval - clock.monotonicNanos();
        return regular && leftNanos > 0 ? Optional.of(Duration.ofNanos(leftNanos)) : Optional.empty();
    }
}
