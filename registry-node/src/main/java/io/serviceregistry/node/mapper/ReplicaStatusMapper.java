package io.serviceregistry.node.mapper;

import io.serviceregistry.node.api.cluster.ReplicaReport;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.util.OptionalLong;

/** Converts the status of a read replica to and from the public schema. */
public final class ReplicaStatusMapper {
    private ReplicaStatusMapper() {}

    public static ReplicaStatus toSchema(ReplicaReport report) {
        ReplicaStatus.Builder status = ReplicaStatus.newBuilder()
                .setNodeId(report.nodeId())
                .setGrpcAddress(report.grpcAddress())
                .setHttpAddress(report.httpAddress())
                .setVersion(report.version())
                .setReady(report.ready())
                .setNotReadyReason(report.notReadyReason())
                .setSourceId(report.sourceId())
                .setLogIndex(report.logIndex())
                .setLagEntries(report.lagEntries())
                .setConnections(report.connections())
                .setWatches(report.watches());
        report.ageMillis().ifPresent(status::setAgeMillis);
        return status.build();
    }

    public static ReplicaReport fromSchema(ReplicaStatus status) {
        return new ReplicaReport(
                status.getNodeId(),
                status.getGrpcAddress(),
                status.getHttpAddress(),
                status.getVersion(),
                status.getNotReadyReason(),
                status.getSourceId(),
                status.getLogIndex(),
                status.getLagEntries(),
                status.hasAgeMillis() ? OptionalLong.of(status.getAgeMillis()) : OptionalLong.empty(),
                status.getConnections(),
                status.getWatches());
    }
}
