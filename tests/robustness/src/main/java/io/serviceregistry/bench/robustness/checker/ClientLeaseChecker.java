package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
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
public final class ClientLeaseChecker {
    /** Time allowed between the arrival of a renewal at a node and its append to the log, on a busy machine. */
    static final long MARGIN_NANOS = 300_000_000;

    /** A renewal attempt that reached a node at some point between its call and its response. */
    private record Attempt(long callNanos, long responseNanos) {}

    private final String key;
    private final long ttlNanos;
    private final List<Attempt> attempted = new ArrayList<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private long renewedNanos;
    private long renewals;
    private long excusedExpiries;
    private long unreportedExpiries;
    /** Whether the client has missed a renewal deadline since the expiry counter was last read. */
    private boolean wasLate;

    /**
     * Creates a checker for a newly granted lease.
     *
     * @param grantedNanos the time at which the registration was first sent, a lower bound for the grant
     */
    public ClientLeaseChecker(String key, long ttlNanos, long grantedNanos) {
        this.key = key;
        this.ttlNanos = ttlNanos;
        this.renewedNanos = grantedNanos;
    }

    /** Records that a renewal got a response of any kind from a node that, as far as the harness knows, is connected to a quorum. */
    public synchronized void attempted(long callNanos, long responseNanos) {
        if (callNanos > renewedNanos) {
            attempted.add(new Attempt(callNanos, responseNanos));
        }
    }

    /**
     * Records a renewal that found the lease alive. The lease may still have expired and been recovered by a renewal whose response was
     * lost.
     */
    public synchronized void onRenewed(long callNanos, long responseNanos) {
        renewals++;
        wasLate |= !renewedInTime(responseNanos);
        advance(callNanos);
    }

    /** Records a renewal that found the lease expired or unknown. This is a violation if the client renewed in time. */
    public synchronized void onExpired(long callNanos, long responseNanos, String how) {
        if (renewedInTime(responseNanos)) {
            List<String> reached = attempted.stream()
                    .map(each -> sinceRenewal(each.callNanos()) + " to " + sinceRenewal(each.responseNanos()) + " ms")
                    .toList();
            violations.add(new GuaranteeViolation(
                    "NoEarlyExpiry",
                    key + " was " + how + ", as its client learned " + sinceRenewal(responseNanos)
                            + " ms after the last renewal, with a TTL of " + ttlNanos / 1_000_000
                            + " ms, although renewals had reached healthy nodes after " + reached));
        } else {
            excusedExpiries++;
            wasLate = true;
        }
        advance(callNanos);
    }

    /** Records the lease's total number of expiries as reported by a node, and checks those that no renewal response reported. */
    public synchronized void onExpiryCount(long expiries, long responseNanos) {
        boolean late = wasLate || !renewedInTime(responseNanos);
        wasLate = false;
        while (excusedExpiries + violations.size() < expiries) {
            unreportedExpiries++;
            if (late) {
                excusedExpiries++;
            } else {
                violations.add(new GuaranteeViolation(
                        "NoEarlyExpiry",
                        key + " expired without its client being notified, " + expiries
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
    private boolean renewedInTime(long untilNanos) {
        long arrivedNanos = renewedNanos;
        for (Attempt each : attempted.stream()
                .sorted(Comparator.comparingLong(Attempt::callNanos).thenComparingLong(Attempt::responseNanos))
                .toList()) {
            if (each.responseNanos() - arrivedNanos <= ttlNanos - MARGIN_NANOS) {
                arrivedNanos = each.callNanos();
            }
        }
        return untilNanos - arrivedNanos <= ttlNanos - MARGIN_NANOS;
    }

    private void advance(long callNanos) {
        renewedNanos = Math.max(renewedNanos, callNanos);
        attempted.removeIf(each -> each.callNanos() <= renewedNanos);
    }

    /** Returns the number of renewals that found the lease alive. */
    public synchronized long renewals() {
        return renewals;
    }

    /** Returns the number of expiries that are not violations, because the client renewed too late. */
    public synchronized long excusedExpiries() {
        return excusedExpiries;
    }

    /** Returns the number of expiries, excused or not, that only the expiry counter revealed. */
    public synchronized long unreportedExpiries() {
        return unreportedExpiries;
    }

    public synchronized List<GuaranteeViolation> violations() {
        return List.copyOf(violations);
    }
}
