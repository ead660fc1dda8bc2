package io.serviceregistry.node.mirror;

/**
 * A point in the history of a remote cluster.
 *
 * @param bootstrapId the remote's bootstrap id, or 0 if it has none yet, as in a release before feature level 6
 * @param timeMillis the latest registry time of the remote that is known at this revision
 */
public record RemotePosition(String clusterId, long bootstrapId, long revision, long timeMillis) {
    /** Returns true if a position that was read later belongs to the same cluster, so that the revisions are comparable. */
    public boolean isSameCluster(RemotePosition later) {
        return clusterId.equals(later.clusterId) && (bootstrapId == 0 || bootstrapId == later.bootstrapId);
    }

    RemotePosition at(long laterRevision, long knownTimeMillis) {
        return new RemotePosition(clusterId, bootstrapId, laterRevision, Math.max(timeMillis, knownTimeMillis));
    }
}
