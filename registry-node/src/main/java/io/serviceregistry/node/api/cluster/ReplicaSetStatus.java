package io.serviceregistry.node.api.cluster;

import io.serviceregistry.proto.v1.ReplicaStatus;
import java.util.List;

/**
 * What a node's status says about read replicas.
 *
 * @param reports the replicas that a voter knows, sorted by id; two replicas may have the same id by mistake
 * @param awaitsQuorum true on a replica that knows that the voters have no quorum, or had none seconds ago
 */
public record ReplicaSetStatus(List<ReplicaStatus> reports, int minReady, boolean awaitsQuorum) {
    public ReplicaSetStatus(List<ReplicaStatus> reports, int minReady) {
        this(reports, minReady, false);
    }

    public List<String> ids() {
        return reports.stream().map(ReplicaStatus::getNodeId).distinct().toList();
    }

    public List<String> readyIds() {
        return reports.stream()
                .filter(ReplicaStatus::getReady)
                .map(ReplicaStatus::getNodeId)
                .toList();
    }
}
