package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.ConsumerPage;
import io.serviceregistry.client.ConsumersQuery;
import io.serviceregistry.proto.v1.ConsumerNode;
import io.serviceregistry.proto.v1.ConsumerNodeStatus;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ServiceConsumer;
import java.time.Duration;

/** Converts the query and the pages of a service's consumers to and from the schema. */
public final class ClientConsumerMapper {
    private static final EnumMapping<ConsumerNodeStatus, ConsumerPage.Coverage> COVERAGE =
            new EnumMapping<>(ConsumerNodeStatus.class, ConsumerPage.Coverage.UNRECOGNIZED);

    private ClientConsumerMapper() {}

    public static ListConsumersRequest request(ConsumersQuery query) {
        return ListConsumersRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .build();
    }

    public static ConsumerPage page(ListConsumersResponse response) {
        return new ConsumerPage(
                ClientResponseMapper.header(response.getHeader()),
                response.getConsumersList().stream()
                        .map(ClientConsumerMapper::usage)
                        .toList(),
                response.getNodesList().stream().map(ClientConsumerMapper::node).toList(),
                Duration.ofMillis(response.getRetentionMillis()),
                response.getRegistered(),
                response.getHomeCluster(),
                response.getNextPageToken());
    }

    private static ConsumerPage.Usage usage(ServiceConsumer row) {
        return new ConsumerPage.Usage(
                row.getCaller(),
                row.getAddress(),
                row.getProtocol(),
                row.getOpenWatches(),
                Duration.ofMillis(row.getIdleMillis()),
                row.getWholeNamespace(),
                row.getCluster(),
                row.getNodeIdsList(),
                row.getReportedService());
    }

    private static ConsumerPage.NodeReport node(ConsumerNode node) {
        return new ConsumerPage.NodeReport(
                node.getNodeId(), COVERAGE.toPublic(node.getStatus()), Duration.ofMillis(node.getRecordedMillis()));
    }
}
