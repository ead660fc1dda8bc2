package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.mapper.NodeStatusMapper;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.common.ImplicitPresenceFields;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.GetDiagnosticsRequest;
import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Serves the gRPC {@code DiagnosticsService}: the reports of {@link DiagnosticOperations}, and the node's status and events. */
final class DiagnosticsGrpcService extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
    private final DiagnosticOperations diagnostics;
    private final AdminOperations administration;
    private final ResponseHeaderMapper headers;

    DiagnosticsGrpcService(
            DiagnosticOperations diagnostics, AdminOperations administration, ResponseHeaderMapper headers) {
        this.diagnostics = diagnostics;
        this.administration = administration;
        this.headers = headers;
    }

    @Override
    public void getDiagnostics(GetDiagnosticsRequest request, StreamObserver<GetDiagnosticsResponse> observer) {
        UnaryResponder.readSized(
                observer, this::collect, GetDiagnosticsResponse::getSerializedSize, response -> response);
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
