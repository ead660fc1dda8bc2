package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence;
import io.serviceregistry.node.replication.suspension.SuspensionPolicy;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops registry time on the leader, for the causes that {@link SuspensionPolicy} finds, and within their allowances. Stopping
 * the clock delays all deadlines alike, so it needs no command, and does not split a mass expiry.
 *
 * <p>A suspension lasts for one grace period after its cause. The total is limited for each cause, and that allowance is restored at a tenth
 * of the speed at which it is used. A cause that never ends therefore slows registry time by at most a tenth. Only an outage of all replicas
 * has no limit. Thread-safe.
 */
public final class ExpirySuspension {

    /** Limits {@code lease.grace}, because a suspension delays every lease, and not only those that are due. */
    static final Duration MAX_GRACE = Duration.ofSeconds(5);

    private static final int RESTORE_DIVISOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ExpirySuspension.class);

    private final long graceNanos;

    /** In order of precedence. A cause uses up its allowance only for the time that no earlier one covers. */
    private final Map<SuspensionCause, Allowance> allowances = new EnumMap<>(SuspensionCause.class);

    private volatile Suspension current = Suspension.NONE;
    private long totalNanos;

    ExpirySuspension(Duration grace) {
        this.graceNanos = Math.min(grace.toNanos(), MAX_GRACE.toNanos());
        for (SuspensionCause cause : SuspensionCause.values()) {
            allowances.put(cause, new Allowance(cause.allowanceNanos(graceNanos)));
        }
    }

    /** Suspends expiry for one grace period from now, if the allowance of the cause still covers that. */
    synchronized void start(Suspension suspension) {
        Objects.requireNonNull(allowances.get(suspension.cause())).start(suspension);
    }

    /** Records that the leader commits again after a stall. */
    void onStall() {
        start(SuspensionPolicy.decide(new SuspensionEvidence.Stall()));
    }

    /** Ends the suspension when this node loses leadership. Does not restore the allowances. */
    synchronized void end() {
        allowances.values().forEach(allowance -> allowance.remainingNanos = 0);
        current = Suspension.NONE;
    }

    /** Restores the allowances for a time in which this node was not the leader. */
    synchronized void restore(long nanos) {
        allowances.values().forEach(allowance -> allowance.restore(nanos));
    }

    /** Returns the part of an elapsed interval by which registry time advances. */
    synchronized long elapse(long nanos) {
        long suspendedNanos = 0;
        Suspension next = Suspension.NONE;
        for (Allowance allowance : allowances.values()) {
            suspendedNanos += allowance.elapse(nanos, suspendedNanos);
            if (allowance.remainingNanos > 0 && !next.isActive()) {
                next = allowance.latest;
            }
        }
        totalNanos += suspendedNanos;
        if (!current.isActive() && next.isActive()) {
            LOG.info("Lease expiry is suspended: {}", next.reason());
        } else if (current.isActive() && !next.isActive()) {
            LOG.info("Lease expiry has resumed");
        }
        current = next;
        return nanos - suspendedNanos;
    }

    /** Returns why expiry is suspended, or {@link Suspension#NONE} if it is not, or if this node is not the leader. */
    public Suspension current() {
        return current;
    }

    /** Returns how long this node has suspended expiry since it started. */
    public synchronized Duration total() {
        return Duration.ofNanos(totalNanos);
    }

    private final class Allowance {

        private final long maxNanos;
        private long usedNanos;
        private long remainingNanos;
        private Suspension latest = Suspension.NONE;

        Allowance(long maxNanos) {
            this.maxNanos = maxNanos;
        }

        void start(Suspension suspension) {
            if (usedNanos + graceNanos <= maxNanos) {
                remainingNanos = graceNanos;
                latest = suspension;
            }
        }

        /** Returns the suspended part of an elapsed interval, beyond the part that other causes have covered. */
        long elapse(long nanos, long coveredNanos) {
            long suspendedNanos = Math.min(nanos, remainingNanos);
            long addedNanos = Math.max(0, suspendedNanos - coveredNanos);
            remainingNanos -= suspendedNanos;
            usedNanos += addedNanos;
            restore(nanos - suspendedNanos);
            return addedNanos;
        }

        void restore(long inactiveNanos) {
            usedNanos = Math.max(0, usedNanos - inactiveNanos / RESTORE_DIVISOR);
        }
    }
}
