package io.serviceregistry.node.peer;

import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ConsumerProtoMapper;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersResponse;

/** Converts the queries for one node's consumers, and their results, to and from the peer schema. */
public final class PeerConsumerMapper {
    private PeerConsumerMapper() {}

    public static LocalConsumersRequest.Builder toSchema(ConsumerRange range) {
        return LocalConsumersRequest.newBuilder()
                .setNamespace(range.service().namespace())
                .setService(range.service().service())
                .setAfter(range.after())
                .setByReportedService(range.byReportedService())
                .setMaxConsumers(range.limit());
    }

    public static LocalConsumersResponse toSchema(NodeConsumerReport report) {
        return LocalConsumersResponse.newBuilder()
                .setNode(ConsumerProtoMapper.node(report))
                .addAllConsumers(report.consumers().stream()
                        .map(ConsumerProtoMapper::consumer)
                        .toList())
                .build();
    }

    public static ConsumerRange fromSchema(LocalConsumersRequest request) {
        return new ConsumerRange(
                new ServiceKey(request.getNamespace(), request.getService()),
                request.getAfter(),
                Math.min(request.getMaxConsumers(), PageSize.MAX + 1),
                request.getByReportedService());
    }

    public static NodeConsumerReport fromSchema(LocalConsumersResponse response) {
        return ConsumerProtoMapper.report(response.getNode(), response.getConsumersList());
    }
}
