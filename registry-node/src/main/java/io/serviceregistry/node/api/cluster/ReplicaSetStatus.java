package io.serviceregistry.node.api.cluster;

import java.util.List;

/** The read replicas that a voter knows, sorted by id, and the number that its configuration requires. */
public record ReplicaSetStatus(List<ReplicaReport> reports, int minReady) {
    public static final ReplicaSetStatus NONE = new ReplicaSetStatus(List.of(), 0);

    public List<String> ids() {
        return reports.stream().map(ReplicaReport::nodeId).toList();
    }

    public List<String> readyIds() {
        return reports.stream()
                .filter(ReplicaReport::ready)
                .map(ReplicaReport::nodeId)
                .toList();
    }
}
