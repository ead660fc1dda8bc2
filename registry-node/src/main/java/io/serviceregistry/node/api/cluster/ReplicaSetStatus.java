package io.serviceregistry.node.api.cluster;

import java.util.List;

/**
 * What a node's status says about read replicas.
 *
 * @param reports the replicas that a voter knows, sorted by id; two replicas may have the same id by mistake
 * @param awaitsQuorum true on a replica that knows that the voters have no quorum, or had none seconds ago
 */
public record ReplicaSetStatus(List<ReplicaReport> reports, int minReady, boolean awaitsQuorum) {
    public static final ReplicaSetStatus NONE = new ReplicaSetStatus(List.of(), 0);

    public ReplicaSetStatus(List<ReplicaReport> reports, int minReady) {
        this(reports, minReady, false);
    }

    public List<String> ids() {
        return reports.stream().map(ReplicaReport::nodeId).distinct().toList();
    }

    public List<String> readyIds() {
        return reports.stream()
                .filter(ReplicaReport::ready)
                .map(ReplicaReport::nodeId)
                .toList();
    }
}
