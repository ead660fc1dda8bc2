package io.serviceregistry.node.mapper;

import io.serviceregistry.node.consumer.ConsumerUsage;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.consumer.RequestCounts;
import io.serviceregistry.proto.v1.CallerRequests;
import io.serviceregistry.proto.v1.ConsumerNode;
import io.serviceregistry.proto.v1.ConsumerNodeStatus;
import io.serviceregistry.proto.v1.ServiceConsumer;
import java.util.List;
import java.util.Map;

/** Converts the consumers of a service and the busiest callers to and from the public schema, which nodes also use between each other. */
public final class ConsumerProtoMapper {
    private static final String PREFIX = "CONSUMER_NODE_STATUS_";
    private static final Map<Coverage, ConsumerNodeStatus> TO_SCHEMA =
            ProtoEnumMapper.toSchema(Coverage.class, ConsumerNodeStatus.class, PREFIX);
    private static final Map<ConsumerNodeStatus, Coverage> FROM_SCHEMA =
            ProtoEnumMapper.fromSchema(Coverage.class, ConsumerNodeStatus.class, PREFIX);

    private ConsumerProtoMapper() {}

    public static ServiceConsumer consumer(ConsumerUsage row) {
        return ServiceConsumer.newBuilder()
                .setCaller(row.caller())
                .setAddress(row.address())
                .setProtocol(row.protocol())
                .setCluster(row.cluster())
                .setReportedService(row.reportedService())
                .setWholeNamespace(row.wholeNamespace())
                .setOpenWatches(row.openWatches())
                .setIdleMillis(Math.toIntExact(row.idleMillis()))
                .addAllNodeIds(row.nodeIds())
                .build();
    }

    public static CallerRequests caller(RequestCounts.Row row) {
        return CallerRequests.newBuilder()
                .setCaller(row.key().caller())
                .setAddress(row.key().address())
                .setProtocol(row.key().protocol())
                .setOperation(row.key().operation())
                .setRequests(row.requests())
                .setRequestsPerSecond(row.perSecond())
                .setMaxUncountedRequests(row.maxUncounted())
                .setErrors(row.errors())
                .setError(row.error())
                .build();
    }

    public static RequestCounts.Row row(CallerRequests row) {
        return new RequestCounts.Row(
                new RequestCounts.Key(row.getCaller(), row.getAddress(), row.getProtocol(), row.getOperation()),
                row.getRequests(),
                row.getRequestsPerSecond(),
                row.getMaxUncountedRequests(),
                row.getErrors(),
                row.getError());
    }

    public static ConsumerNode node(NodeConsumerReport report) {
        return ConsumerNode.newBuilder()
                .setNodeId(report.nodeId())
                .setStatus(ProtoEnumMapper.of(TO_SCHEMA, report.coverage()))
                .setRecordedMillis(Math.toIntExact(report.recordedMillis()))
                .build();
    }

    /** Returns the report of another node. A status that this release does not know counts as incomplete. */
    public static NodeConsumerReport report(ConsumerNode node, List<ServiceConsumer> consumers) {
        return new NodeConsumerReport(
                node.getNodeId(),
                FROM_SCHEMA.getOrDefault(node.getStatus(), Coverage.OVERFLOWED),
                node.getRecordedMillis(),
                consumers.stream().map(ConsumerProtoMapper::usage).toList());
    }

    private static ConsumerUsage usage(ServiceConsumer row) {
        return new ConsumerUsage(
                row.getCaller(),
                row.getAddress(),
                row.getProtocol(),
                row.getCluster(),
                row.getReportedService(),
                row.getWholeNamespace(),
                row.getOpenWatches(),
                row.getIdleMillis(),
                row.getNodeIdsList());
    }
}
