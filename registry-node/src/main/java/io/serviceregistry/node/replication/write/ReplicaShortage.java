package io.serviceregistry.node.replication.write;

/** Fewer replicas are ready than the clients need. */
public record ReplicaShortage(int ready, int needed, Severity severity) {
    /** Decides for how long expiry may be suspended. */
    public enum Severity {
        /** The shortage has just begun, and may be the pause of one replica. Counts like an overloaded follower. */
        BRIEF,
        /** Has the same limit as an overloaded majority. */
        LASTING,
        /** The clients are known to have no node left. As without a quorum, there is no limit. */
        OUTAGE
    }

    String describe() {
        return ready == 0
                ? "no replica is ready"
                : "only " + ready + " of the " + needed + " required replicas are ready";
    }
}
