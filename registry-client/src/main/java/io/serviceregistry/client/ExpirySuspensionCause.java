package io.serviceregistry.client;

/** Why the leader has suspended lease expiry. Later releases may add constants. */
public enum ExpirySuspensionCause {
    /** Some nodes are behind with their clients, while the leader and a majority keep up. */
    MINORITY_OVERLOAD,
    /** The leader is behind with its clients, or too few other nodes keep up. */
    CLUSTER_OVERLOAD,
    /** The leader committed nothing for a second. */
    LEADER_STALL,
    /** Fewer read replicas are ready than the clients need. */
    REPLICA_SHORTAGE,
    /** The voters require read replicas, and none is ready. This cause has no time limit. */
    REPLICA_OUTAGE,
    /** A read replica has just been lost, and its clients are moving to the others. */
    REPLICA_LOSS,
    /** The node runs a release before 1.3, which reports no cause, or it reports one that this client does not know. */
    UNKNOWN
}
