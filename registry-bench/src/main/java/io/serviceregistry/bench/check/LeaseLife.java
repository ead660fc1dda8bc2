package io.serviceregistry.bench.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks from the client's side that one lease does not expire early. Thread-safe; times are from the monotonic clock of the test harness.
 *
 * <p>A lease must not expire if at least one renewal reaches a healthy node within every TTL, whether or not it succeeds. An attempt
 * therefore counts only if a healthy node responded to it, even with an error. An attempt that was merely sent may have been queued in
 * front of an overloaded node, or lost in a crash.
 *
 * <p>A fault can drop the response that reports an expiry. Such an expiry shows up in the instance's expiry counter, and is checked by the
 * same rule against the attempts since the counter was last read.
 */
public final class LeaseLife {
    /** Time allowed between the arrival of a renewal at a node and its append to the log, on a busy machine. */
    static final long MARGIN_NANOS = 300_000_000;

    /** A renewal attempt that reached a node at some point between its call and its response. */
    private record Try(long callNanos, long answeredNanos) {}

    private final String key;
    private final long ttlNanos;
    private final List<Try> reached = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private long renewedNanos;
    private long renewals;
    private long lapsesOwed;
    private long lapsesUnheard;
    /** Whether the client has missed a renewal deadline since the expiry counter was last read. */
    private boolean wasLate;

    /**
     * Creates a checker for a newly granted lease.
     *
     * @param grantedNanos the time at which the registration was first sent, a lower bound for the grant
     */
    public LeaseLife(String key, long ttlNanos, long grantedNanos) {
        this.key = key;
        this.ttlNanos = ttlNanos;
        this.renewedNanos = grantedNanos;
    }

    /** Records that a renewal got a response of any kind from a node that, as far as the harness knows, is connected to a quorum. */
    public synchronized void reached(long callNanos, long answeredNanos) {
        if (callNanos > renewedNanos) {
            reached.add(new Try(callNanos, answeredNanos));
        }
    }

    /**
     * Records a renewal that found the lease alive. The lease may still have expired and been recovered by a renewal whose response was
     * lost.
     */
    public synchronized void renewed(long callNanos, long answeredNanos) {
        renewals++;
        wasLate |= !keptTrying(answeredNanos);
        next(callNanos);
    }

    /** Records a renewal that found the lease expired or unknown. This is a violation if the client renewed in time. */
    public synchronized void lapsed(long callNanos, long answeredNanos, String how) {
        if (keptTrying(answeredNanos)) {
            violations.add(new Violation(
                    "NoEarlyExpiry",
                    key + " was " + how + ", as its client learned " + sinceRenewal(answeredNanos)
                            + " ms after the last renewal, with a TTL of " + ttlNanos / 1_000_000
                            + " ms, although renewals had reached healthy nodes after "
                            + reached.stream()
                                    .map(each -> sinceRenewal(each.callNanos()) + " to "
                                            + sinceRenewal(each.answeredNanos()) + " ms")
                                    .toList()));
        } else {
            lapsesOwed++;
            wasLate = true;
        }
        next(callNanos);
    }

    /** Records the lease's total number of expiries as reported by a node, and checks those that no renewal response reported. */
    public synchronized void counted(long lapses, long answeredNanos) {
        boolean late = wasLate || !keptTrying(answeredNanos);
        wasLate = false;
        while (lapsesOwed + violations.size() < lapses) {
            lapsesUnheard++;
            if (late) {
                lapsesOwed++;
            } else {
                violations.add(new Violation(
                        "NoEarlyExpiry",
                        key + " expired without its client being notified, " + lapses
                                + " times in total, although a renewal had reached a healthy node within every TTL"));
            }
        }
    }

    private long sinceRenewal(long nanos) {
        return (nanos - renewedNanos) / 1_000_000;
    }

    /**
     * Returns true if a renewal reached a healthy node within every TTL between the last successful renewal and {@code untilNanos},
     * assuming the worst-case arrival time of each attempt.
     */
    private boolean keptTrying(long untilNanos) {
        long arrivedNanos = renewedNanos;
        for (Try each : reached.stream()
                .sorted(Comparator.comparingLong(Try::callNanos).thenComparingLong(Try::answeredNanos))
                .toList()) {
            if (each.answeredNanos() - arrivedNanos <= ttlNanos - MARGIN_NANOS) {
                arrivedNanos = each.callNanos();
            }
        }
        return untilNanos - arrivedNanos <= ttlNanos - MARGIN_NANOS;
    }

    private void next(long callNanos) {
        renewedNanos = Math.max(renewedNanos, callNanos);
        reached.removeIf(each -> each.callNanos() <= renewedNanos);
    }

    /** Returns the number of renewals that found the lease alive. */
    public synchronized long renewals() {
        return renewals;
    }

    /** Returns the number of expiries that are not violations, because the client renewed too late. */
    public synchronized long lapsesOwed() {
        return lapsesOwed;
    }

    /** Returns the number of expiries, excused or not, that only the expiry counter revealed. */
    public synchronized long lapsesUnheard() {
        return lapsesUnheard;
    }

    /** Returns a violation for each early expiry of the lease. */
    public synchronized List<Violation> violations() {
        return List.copyOf(violations);
    }
}
