package io.serviceregistry.node.replication.write;

import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the leader stops registry time, because renewals may not have reached the log through no fault of their clients. Stopping
 * the clock delays all deadlines alike, so it needs no command, and does not split a mass expiry.
 *
 * <p>A suspension lasts for one grace period after its cause. The total is limited for each cause, and that allowance is restored at a tenth
 * of the speed at which it is used. A cause that never ends therefore slows registry time by at most a tenth. Only an outage of all replicas
 * has no limit. Thread-safe.
 */
public final class ExpirySuspension {

    /** Maximum total suspension while the leader or a majority is overloaded. Enough for cold nodes to accept the largest supported fleet. */
    static final Duration MAX_FOR_OVERLOAD = Duration.ofMinutes(5);

    /**
     * Maximum total suspension for stalls, and for an overloaded minority, in grace periods. Low, because every commit of a slow disk is a
     * stall, and because the clients of a minority need only the time to move to another node.
     */
    static final int MAX_GRACE_PERIODS = 3;

    /** Limits {@code lease.grace}, because a suspension delays every lease, and not only those that are due. */
    static final Duration MAX_GRACE = Duration.ofSeconds(5);

    private static final int RESTORE_DIVISOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ExpirySuspension.class);

    private final long graceNanos;
    private final Cause stall;
    private final Cause overload;
    private final Cause minorityOverload;
    private final Cause lastingShortage = new Cause(MAX_FOR_OVERLOAD.toNanos());
    private final Cause outage = new Cause(Long.MAX_VALUE);

    /** A cause uses up its allowance only for the time that no earlier one covers. */
    private final List<Cause> causes;

    private volatile String reason = "";
    private long totalNanos;

    ExpirySuspension(Duration grace) {
        this.graceNanos = Math.min(grace.toNanos(), MAX_GRACE.toNanos());
        this.stall = new Cause(MAX_GRACE_PERIODS * graceNanos);
        this.overload = new Cause(MAX_FOR_OVERLOAD.toNanos());
        this.minorityOverload = new Cause(MAX_GRACE_PERIODS * graceNanos);
        this.causes = List.of(outage, lastingShortage, overload, stall, minorityOverload);
    }

    /** Records that members are behind with their client connections. */
    synchronized void onOverload(MemberOverload members) {
        (members.minority() ? minorityOverload : overload).start(members.describe());
    }

    synchronized void onShortage(ReplicaShortage shortage) {
        Cause cause = switch (shortage.severity()) {
            case BRIEF -> minorityOverload;
            case LASTING -> lastingShortage;
            case OUTAGE -> outage;
        };
        cause.start(shortage.describe());
    }

    /** Records that the leader commits again after a stall. */
    synchronized void onStall() {
        stall.start("the leader has stalled");
    }

    /** Ends the suspension when this node loses leadership. Does not restore the allowances. */
    synchronized void end() {
        causes.forEach(cause -> cause.remainingNanos = 0);
        reason = "";
    }

    /** Returns the part of an elapsed interval by which registry time advances. */
    synchronized long elapse(long nanos) {
        long suspendedNanos = 0;
        String current = "";
        for (Cause cause : causes) {
            suspendedNanos += cause.elapse(nanos, suspendedNanos);
            if (current.isEmpty() && cause.remainingNanos > 0) {
                current = cause.description;
            }
        }
        totalNanos += suspendedNanos;
        if (reason.isEmpty() && !current.isEmpty()) {
            LOG.info("Lease expiry is suspended: {}", current);
        } else if (!reason.isEmpty() && current.isEmpty()) {
            LOG.info("Lease expiry has resumed");
        }
        reason = current;
        return nanos - suspendedNanos;
    }

    /** Returns why expiry is suspended, or an empty string if it is not, or if this node is not the leader. */
    public String reason() {
        return reason;
    }

    /** Returns how long this node has suspended expiry since it started. */
    public synchronized Duration total() {
        return Duration.ofNanos(totalNanos);
    }

    private final class Cause {

        private final long maxNanos;
        private long usedNanos;
        private long remainingNanos;
        private String description = "";

        Cause(long maxNanos) {
            this.maxNanos = maxNanos;
        }

        void start(String newDescription) {
            if (usedNanos + graceNanos <= maxNanos) {
                remainingNanos = graceNanos;
                description = newDescription;
            }
        }

        /** Returns the suspended part of an elapsed interval, beyond the part that other causes have covered. */
        long elapse(long nanos, long coveredNanos) {
            long suspendedNanos = Math.min(nanos, remainingNanos);
            long addedNanos = Math.max(0, suspendedNanos - coveredNanos);
            remainingNanos -= suspendedNanos;
            usedNanos = Math.max(0, usedNanos + addedNanos - (nanos - suspendedNanos) / RESTORE_DIVISOR);
            return addedNanos;
        }
    }
}
