package io.serviceregistry.node.rpc;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.door.NodeStatusMapper;
import io.serviceregistry.node.service.Granting;
import io.serviceregistry.node.service.ServiceHistory;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListMissingRightsRequest;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.RevokeGrantResponse;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetAccessModeResponse;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import io.serviceregistry.proto.v1.WhoAmIResponse;

/** Serves the gRPC {@code AccessService} by calling {@link Granting} and {@link ServiceHistory}. */
public final class AccessGrpcService extends AccessServiceGrpc.AccessServiceImplBase {
    private final Granting granting;
    private final ServiceHistory history;
    private final HeaderMapper headers;

    public AccessGrpcService(Granting granting, ServiceHistory history, HeaderMapper headers) {
        this.granting = granting;
        this.history = history;
        this.headers = headers;
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> granting.self(Callers.current()),
                self -> WhoAmIResponse.newBuilder()
                        .setHeader(headers.of(self.from()))
                        .addAllNames(self.names())
                        .addAllRules(AccessMapper.rules(self.from().rights().rules()))
                        .setMode(NodeStatusMapper.accessMode(
                                !self.from().rights().open()))
                        .build());
    }

    @Override
    public void setGrant(SetGrantRequest request, StreamObserver<SetGrantResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> granting.set(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        AccessMapper.command(request)),
                position -> SetGrantResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void revokeGrant(RevokeGrantRequest request, StreamObserver<RevokeGrantResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> granting.revoke(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        request.getWho()),
                position -> RevokeGrantResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listGrants(ListGrantsRequest request, StreamObserver<ListGrantsResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> granting.page(
                        Callers.current(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestMapper.read(request.getRead())),
                page -> ListGrantsResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllGrants(
                                page.grants().stream().map(AccessMapper::grant).toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void setAccessMode(SetAccessModeRequest request, StreamObserver<SetAccessModeResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> granting.setClosed(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        AccessMapper.closed(request)),
                position -> SetAccessModeResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listMissingRights(
            ListMissingRightsRequest request, StreamObserver<ListMissingRightsResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> granting.lacks(Callers.current()),
                lacks -> ListMissingRightsResponse.newBuilder()
                        .setHeader(headers.of(lacks.from()))
                        .addAllMissing(lacks.report().missing().stream()
                                .map(AccessMapper::missing)
                                .toList())
                        .setIncomplete(lacks.report().incomplete())
                        .build());
    }

    @Override
    public void listHistory(ListHistoryRequest request, StreamObserver<ListHistoryResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> history.page(
                        Callers.current(),
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestMapper.read(request.getRead())),
                page -> ListHistoryResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllEntries(
                                page.deeds().stream().map(AccessMapper::entry).toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }
}
