package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.NodeStatusMapper;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.DescribeSignOnRequest;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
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

/** Serves the gRPC {@code AccessService} by calling {@link GrantOperations} and {@link ServiceHistoryReader}. */
public final class AccessGrpcService extends AccessServiceGrpc.AccessServiceImplBase {
    private final GrantOperations granting;
    private final ServiceHistoryReader history;
    private final ResponseHeaderMapper headers;

    public AccessGrpcService(GrantOperations granting, ServiceHistoryReader history, ResponseHeaderMapper headers) {
        this.granting = granting;
        this.history = history;
        this.headers = headers;
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> observer) {
        UnaryResponder.read(
                observer,
                granting::self,
                self -> WhoAmIResponse.newBuilder()
                        .setHeader(headers.of(self.from()))
                        .addAllNames(self.names())
                        .setUser(self.user())
                        .addAllRules(AccessControlMapper.rules(
                                self.from().permissions().rules()))
                        .setMode(NodeStatusMapper.accessMode(
                                !self.from().permissions().unenforced()))
                        .build());
    }

    @Override
    public void describeSignOn(DescribeSignOnRequest request, StreamObserver<DescribeSignOnResponse> observer) {
        UnaryResponder.read(observer, granting::signOn, signOn -> {
            var response = DescribeSignOnResponse.newBuilder().setHeader(headers.of(signOn.view()));
            signOn.provider()
                    .ifPresent(oidc -> response.getProviderBuilder()
                            .setIssuer(oidc.issuer())
                            .setAudience(oidc.audience())
                            .setClientId(oidc.cliClientId())
                            .addAllScopes(oidc.scopes())
                            .addAllParameters(oidc.parameters()));
            return response.build();
        });
    }

    @Override
    public void setGrant(SetGrantRequest request, StreamObserver<SetGrantResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> granting.set(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        AccessControlMapper.command(request)),
                position -> SetGrantResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void revokeGrant(RevokeGrantRequest request, StreamObserver<RevokeGrantResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> granting.revoke(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        request.getWho()),
                position -> RevokeGrantResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listGrants(ListGrantsRequest request, StreamObserver<ListGrantsResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> granting.page(
                        caller,
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListGrantsResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllGrants(page.grants().stream()
                                .map(AccessControlMapper::grant)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void setAccessMode(SetAccessModeRequest request, StreamObserver<SetAccessModeResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> granting.setClosed(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        AccessControlMapper.closed(request)),
                position -> SetAccessModeResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listMissingRights(
            ListMissingRightsRequest request, StreamObserver<ListMissingRightsResponse> observer) {
        UnaryResponder.read(
                observer,
                granting::missingPermissions,
                lacks -> ListMissingRightsResponse.newBuilder()
                        .setHeader(headers.of(lacks.from()))
                        .addAllMissing(lacks.report().missing().stream()
                                .map(AccessControlMapper::missing)
                                .toList())
                        .setIncomplete(lacks.report().incomplete())
                        .build());
    }

    @Override
    public void listHistory(ListHistoryRequest request, StreamObserver<ListHistoryResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> history.page(
                        caller,
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListHistoryResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllEntries(page.items().stream()
                                .map(AccessControlMapper::entry)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }
}
