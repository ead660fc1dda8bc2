package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.stub.StreamObserver;
import io.netty.util.NetUtil;
import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.ConsumerUsage;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ConsumerProtoMapper;
import io.serviceregistry.node.protocol.common.ImplicitPresenceFields;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.GetDiagnosticsRequest;
import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ListTopCallersRequest;
import io.serviceregistry.proto.v1.ListTopCallersResponse;
import io.serviceregistry.proto.v1.ServiceConsumer;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Serves the gRPC {@code DiagnosticsService}: a node's reports, status and events, the consumers of a service, and the busiest callers. */
final class DiagnosticsGrpcService extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    /** Estimated response size for each consumer or node. */
    private static final long ROW_BYTES = 256;

    private final DiagnosticOperations diagnostics;
    private final ConsumerLister consumers;
    private final StatusOperations statuses;
    private final ResponseHeaderMapper headers;

    DiagnosticsGrpcService(
            DiagnosticOperations diagnostics,
            ConsumerLister consumers,
            StatusOperations statuses,
            ResponseHeaderMapper headers) {
        this.diagnostics = diagnostics;
        this.consumers = consumers;
        this.statuses = statuses;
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

    @Override
    public void listTopCallers(ListTopCallersRequest request, StreamObserver<ListTopCallersResponse> observer) {
        UnaryResponder.readSized(
                observer,
                caller -> consumers.topCallers(caller, Integer.toUnsignedLong(request.getMaxCallers())),
                top -> ROW_BYTES * (top.counts().rows().size() + top.nodes().size()),
                top -> ListTopCallersResponse.newBuilder()
                        .setHeader(headers.of(top.view()))
                        .addAllCallers(top.counts().rows().stream()
                                .map(ConsumerProtoMapper::caller)
                                .map(row -> row.toBuilder()
                                        .setAddress(shortForm(row.getAddress()))
                                        .build())
                                .toList())
                        .addAllNodes(top.nodes().stream()
                                .map(ConsumerProtoMapper::node)
                                .toList())
                        .setRequestsPerSecond(top.counts().totalPerSecond())
                        .build());
    }

    static ServiceConsumer consumer(ConsumerUsage row) {
        return ConsumerProtoMapper.consumer(row).toBuilder()
                .setAddress(shortForm(row.address()))
                .build();
    }

    /** Gives an IPv6 address the short form of RFC 5952, in which instances usually register it. */
    private static String shortForm(String address) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null ? address : NetUtil.bytesToIpAddress(bytes);
    }

    private CompletableFuture<GetDiagnosticsResponse> collect(ApiCaller caller) {
        return diagnostics
                .reports(caller)
                .thenCompose(reports -> statuses.events(caller).thenApply(events -> response(reports, events)));
    }

    private GetDiagnosticsResponse response(Map<String, String> reports, List<ClusterEvent> events) {
        StatusResponse status = statuses.self();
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
