package io.serviceregistry.node.replication.suspension;

import java.time.Duration;

/**
 * Why the leader suspends lease expiry. Each cause has its own allowance, so that a frequent, harmless cause cannot use up the protection
 * against a serious one. If several apply, the one that is declared first is charged and reported.
 */
public enum SuspensionCause {
    /** The operator requires replicas, and none is ready. As without a quorum, their clients have no node left. */
    REPLICA_OUTAGE,
    /** Fewer replicas are ready than the clients need. */
    REPLICA_SHORTAGE,
    /** The leader is behind with its clients, or too few other nodes keep up to take the clients of those that are. */
    CLUSTER_OVERLOAD,
    /** The leader committed nothing for a second. */
    LEADER_STALL,
    /** A read replica has just been lost, and its clients are moving to the others. */
    REPLICA_LOSS,
    /** Some nodes are behind with their clients, while the leader and a majority keep up. */
    MINORITY_OVERLOAD,
    /** Expiry is not suspended, or the status comes from a release that reports no cause that this one knows. */
    UNSPECIFIED;

    /** Enough for cold nodes to accept the largest supported fleet, and for an orchestrator to replace the replicas. */
    private static final Duration MAX_LONG_SUSPENSION = Duration.ofMinutes(5);

    /** Low, because every commit of a slow disk is a stall, and the clients of a minority need only the time to move to another node. */
    private static final int MAX_GRACE_PERIODS = 3;

    /** Covers three losses in quick succession. */
    private static final int MAX_LOSS_GRACE_PERIODS = 6;

    /** Returns the total time for which this cause may suspend expiry. */
    public long allowanceNanos(long graceNanos) {
        return switch (this) {
            case REPLICA_OUTAGE -> Long.MAX_VALUE;
            case REPLICA_SHORTAGE, CLUSTER_OVERLOAD -> MAX_LONG_SUSPENSION.toNanos();
            case LEADER_STALL, MINORITY_OVERLOAD -> MAX_GRACE_PERIODS * graceNanos;
            case REPLICA_LOSS -> MAX_LOSS_GRACE_PERIODS * graceNanos;
            case UNSPECIFIED -> 0;
        };
    }
}
