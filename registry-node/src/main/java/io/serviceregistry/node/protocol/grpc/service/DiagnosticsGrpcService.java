package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.stub.StreamObserver;
import io.netty.util.NetUtil;
import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.ConsumerUsage;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ConsumerProtoMapper;
import io.serviceregistry.node.mapper.NodeStatusMapper;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.common.ImplicitPresenceFields;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.GetDiagnosticsRequest;
import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ServiceConsumer;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Serves the gRPC {@code DiagnosticsService}: a node's reports, status and events, and the consumers of a service. */
final class DiagnosticsGrpcService extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    /** Estimated response size for each consumer or node. */
    private static final long ROW_BYTES = 256;

    private final DiagnosticOperations diagnostics;
    private final ConsumerLister consumers;
    private final AdminOperations administration;
    private final ResponseHeaderMapper headers;

    DiagnosticsGrpcService(
            DiagnosticOperations diagnostics,
            ConsumerLister consumers,
            AdminOperations administration,
            ResponseHeaderMapper headers) {
        this.diagnostics = diagnostics;
        this.consumers = consumers;
        this.administration = administration;
        this.headers = headers;
    }

    @Override
    public void getDiagnostics(GetDiagnosticsRequest request, StreamObserver<GetDiagnosticsResponse> observer) {
        UnaryResponder.readSized(
                observer, this::collect, GetDiagnosticsResponse::getSerializedSize, response -> response);
    }

    @Override
    public void listConsumers(ListConsumersRequest request, StreamObserver<ListConsumersResponse> observer) {
        UnaryResponder.readSized(
                observer,
                caller -> consumers.page(
                        caller,
                        new ServiceKey(request.getNamespace(), request.getService()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken()),
                page -> ROW_BYTES * (page.consumers().size() + page.nodes().size()),
                page -> ListConsumersResponse.newBuilder()
                        .setHeader(headers.of(page.view()))
                        .addAllConsumers(page.consumers().stream()
                                .map(DiagnosticsGrpcService::consumer)
                                .toList())
                        .addAllNodes(page.nodes().stream()
                                .map(ConsumerProtoMapper::node)
                                .toList())
                        .setRetentionMillis(Math.toIntExact(ConsumerTracker.RETENTION.toMillis()))
                        .setHomeCluster(page.homeCluster())
                        .setComplete(page.isComplete())
                        .setRegistered(page.registered())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    /** Converts a row. An IPv6 address gets the short form of RFC 5952, in which instances usually register it. */
    static ServiceConsumer consumer(ConsumerUsage row) {
        ServiceConsumer consumer = ConsumerProtoMapper.consumer(row);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(row.address());
        return address == null
                ? consumer
                : consumer.toBuilder()
                        .setAddress(NetUtil.bytesToIpAddress(address))
                        .build();
    }

    private CompletableFuture<GetDiagnosticsResponse> collect(ApiCaller caller) {
        return diagnostics
                .reports(caller)
                .thenCompose(reports -> administration.events(caller).thenApply(events -> response(reports, events)));
    }

    private GetDiagnosticsResponse response(Map<String, String> reports, List<ClusterEvent> events) {
        StatusResponse status = NodeStatusMapper.toSchema(administration.self(), headers);
        return GetDiagnosticsResponse.newBuilder()
                .setHeader(status.getHeader())
                .putAllReports(reports)
                .putReports("status.json", json(status))
                .putReports(
                        "events.txt",
                        events.stream().map(DiagnosticsGrpcService::line).collect(Collectors.joining()))
                .build();
    }

    private static String json(StatusResponse status) {
        try {
            return JsonFormat.printer()
                            .preservingProtoFieldNames()
                            .includingDefaultValueFields(
                                    ImplicitPresenceFields.of(List.of(StatusResponse.getDescriptor())))
                            .print(status)
                    + "\n";
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String line(ClusterEvent event) {
        String details = event.massExpiry() == null ? "" : event.massExpiry().describe();
        String term = event.term() == 0 ? "" : " term " + event.term();
        return Instant.ofEpochMilli(event.wallMillis()) + " " + event.kind() + " " + event.nodeId()
                + event.heldService() + details + term + "\n";
    }
}
