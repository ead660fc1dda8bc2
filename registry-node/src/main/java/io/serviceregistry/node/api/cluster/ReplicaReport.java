package io.serviceregistry.node.api.cluster;

import java.util.OptionalLong;

/**
 * The status of a read replica; see {@code ReplicaStatus} in admin.proto.
 *
 * @param notReadyReason empty if the replica is ready
 * @param ageMillis empty until the replica has caught up once
 */
public record ReplicaReport(
        String nodeId,
        String grpcAddress,
        String httpAddress,
        String version,
        String notReadyReason,
        String sourceId,
        long logIndex,
        long lagEntries,
        OptionalLong ageMillis,
        int connections,
        int watches) {
    public boolean ready() {
        return notReadyReason.isEmpty();
    }
}
