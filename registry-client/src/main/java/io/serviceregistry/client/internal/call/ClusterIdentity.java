package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.ResponseHeader;

/**
 * The cluster that issued a revision, a log index, a registry time or a lease id. These counters mean nothing in another cluster, even
 * one with the same cluster id.
 *
 * @param foundingId 0 below feature level 6
 */
public record ClusterIdentity(String clusterId, long foundingId) {
    public static final ClusterIdentity UNKNOWN = new ClusterIdentity("", 0);

    public static ClusterIdentity of(ResponseHeader header) {
        return new ClusterIdentity(header.getClusterId(), header.getFoundingId());
    }

    /** Returns true if this is the earlier cluster, which may have received its founding id since. */
    public boolean continues(ClusterIdentity earlier) {
        return clusterId.equals(earlier.clusterId) && (earlier.foundingId == 0 || foundingId == earlier.foundingId);
    }

    /** Returns false if this cluster may have given the id of a lease from {@code granting} to another instance. */
    public boolean sharesLease(long leaseId, ClusterIdentity granting) {
        // A restored cluster keeps the leases of its backup, and their ids are below its own founding id. Only an id
        // that
        // was counted from a founding id is unique enough to be recognized that way.
        boolean unique = granting.foundingId != 0 && leaseId >= granting.foundingId;
        return continues(granting) || (unique && (foundingId == 0 || leaseId < foundingId));
    }
}
