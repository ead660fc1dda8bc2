package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RemoveRemoteResponse;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteResponse;
import java.util.List;

/** Serves the gRPC {@code FederationService}. The methods that manage remote clusters call {@link RemoteOperations}. */
final class FederationGrpcService extends FederationServiceGrpc.FederationServiceImplBase {
    private final RemoteOperations remotes;
    private final ResponseHeaderMapper headers;

    FederationGrpcService(RemoteOperations remotes, ResponseHeaderMapper headers) {
        this.remotes = remotes;
        this.headers = headers;
    }

    @Override
    public void listRemotes(ListRemotesRequest request, StreamObserver<ListRemotesResponse> observer) {
        ReadConsistencyParameters read =
                request.getIncludeAdopted() ? ReadConsistencyParameters.LINEARIZABLE : ReadConsistencyParameters.LOCAL;
        UnaryResponder.read(observer, caller -> remotes.list(caller, read), listing -> {
            ListRemotesResponse.Builder response = ListRemotesResponse.newBuilder()
                    .setHeader(headers.of(listing.from()))
                    .addAllRemotes(RemoteStatusMapper.remotes(listing));
            listing.from().view().locks().fence().movedNamespaces().stream()
                    .filter(listing.visible())
                    .forEach(response::addSuspendedNamespaces);
            if (request.getIncludeAdopted()) {
                addAdopted(listing, response);
            }
            return response.build();
        });
    }

    private static void addAdopted(RemoteOperations.Listing listing, ListRemotesResponse.Builder response) {
        listing.from().view().federation().adopted().forEach((namespace, adopted) -> {
            if (listing.visible().test(namespace)) {
                response.addAdoptedNamespacesBuilder()
                        .setNamespace(namespace)
                        .addAllFormerAddresses(listing.withAddresses() ? adopted.formerAddresses() : List.of());
            } else {
                response.setAdoptedFiltered(true);
            }
        });
    }

    @Override
    public void setRemote(SetRemoteRequest request, StreamObserver<SetRemoteResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> remotes.set(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        RemoteStatusMapper.remote(request.getRemote()),
                        request.getSkipCheck()),
                position -> SetRemoteResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void removeRemote(RemoveRemoteRequest request, StreamObserver<RemoveRemoteResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> remotes.remove(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        request.getName(),
                        request.getSkipCheck()),
                position -> RemoveRemoteResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }
}
