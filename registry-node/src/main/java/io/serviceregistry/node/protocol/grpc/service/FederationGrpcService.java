package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.operation.RemoteLister;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RemoveRemoteResponse;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteResponse;
import java.util.function.Supplier;

/** Serves the methods of the gRPC {@code FederationService} that manage the links. {@link FederatedReadGrpcService} adds the others. */
final class FederationGrpcService extends FederationServiceGrpc.FederationServiceImplBase {
    private final RemoteLister links;
    private final RemoteOperations remotes;

    FederationGrpcService(RemoteLister links, RemoteOperations remotes) {
        this.links = links;
        this.remotes = remotes;
    }

    @Override
    public void listRemotes(ListRemotesRequest request, StreamObserver<ListRemotesResponse> observer) {
        UnaryResponder.read(observer, caller -> links.listRemotes(caller, request), Supplier::get);
    }

    @Override
    public void setRemote(SetRemoteRequest request, StreamObserver<SetRemoteResponse> observer) {
        UnaryResponder.write(observer, caller -> remotes.setRemote(caller, request), response -> response);
    }

    @Override
    public void removeRemote(RemoveRemoteRequest request, StreamObserver<RemoveRemoteResponse> observer) {
        UnaryResponder.write(observer, caller -> remotes.removeRemote(caller, request), response -> response);
    }
}
