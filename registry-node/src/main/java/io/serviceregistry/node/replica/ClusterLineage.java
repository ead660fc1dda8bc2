package io.serviceregistry.node.replica;

import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * The clusters that a replica process has followed, in order. It outlives the replica's state, so that the replica does not return to a
 * replaced cluster whose voters come back while its successor is down. Thread-safe.
 */
public final class ClusterLineage {
    /** Bounds the memory of a replica whose cluster is rebuilt again and again, as in a test environment. */
    private static final int MAX_CLUSTERS = 100;

    private record Identity(String clusterId, String bootstrapHash) {
        Identity(ReplicaReportResponse voter) {
            this(voter.getClusterId(), voter.getBootstrapHash());
        }
    }

    private final List<Identity> followed = new ArrayList<>();

    /** Records that the replica follows this voter's cluster, which supersedes all earlier ones. */
    synchronized void onFollow(ReplicaReportResponse voter) {
        if (!followed.contains(new Identity(voter))) {
            followed.add(new Identity(voter));
        }
        if (followed.size() > MAX_CLUSTERS) {
            followed.remove(0);
        }
    }

    /** Returns true if the replica has left this voter's cluster for another one. */
    synchronized boolean isSuperseded(ReplicaReportResponse voter) {
        int position = followed.indexOf(new Identity(voter));
        return position >= 0 && position < followed.size() - 1;
    }
}
