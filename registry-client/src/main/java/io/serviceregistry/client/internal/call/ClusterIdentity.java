package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.ResponseHeader;

/**
 * Identifies the cluster that issued a revision, a log index, a registry time or a lease id. These counters are meaningless in another
 * cluster, even one with the same cluster id.
 *
 * @param foundingId the bootstrap id, or 0 if the cluster has none yet
 */
public record ClusterIdentity(String clusterId, long foundingId) {
    public static final ClusterIdentity UNKNOWN = new ClusterIdentity("", 0);

    public static ClusterIdentity of(ResponseHeader header) {
        return new ClusterIdentity(header.getClusterId(), header.getFoundingId());
    }

    /** Returns true if this is the same cluster as {@code earlier}, which may have been assigned its bootstrap id since. */
    public boolean continues(ClusterIdentity earlier) {
        return clusterId.equals(earlier.clusterId) && (earlier.foundingId == 0 || foundingId == earlier.foundingId);
    }

    /** Returns true if a lease id issued by {@code granting} cannot refer to a different instance in this cluster. */
    public boolean sharesLease(long leaseId, ClusterIdentity granting) {
        // A restored cluster keeps the leases of its backup, whose ids are below its own bootstrap id. Only lease ids
        // that were counted up from a bootstrap id are unique enough to be recognized that way.
        boolean unique = granting.foundingId != 0 && leaseId >= granting.foundingId;
        return continues(granting) || (unique && (foundingId == 0 || leaseId < foundingId));
    }
}
