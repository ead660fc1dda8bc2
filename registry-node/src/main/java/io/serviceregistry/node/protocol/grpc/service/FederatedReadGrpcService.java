package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.RemoteValidator;
import io.serviceregistry.node.watch.BookmarkSharing;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.WatchRequest;

/**
 * Adds the lookups and watches of the gRPC {@code FederationService} to the service that manages the links. They are encoded like those of
 * {@link DiscoveryGrpcService}, and share its caches.
 */
record FederatedReadGrpcService(
        BindableService links, FederationOperations federation, LookupResponder lookups, WatchResponseMapper watched)
        implements BindableService {

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition service = links.bindService();
        service = withLookup(service, FederationServiceGrpc.getDiscoverInClusterMethod(), this::discoverInCluster);
        service =
                withLookup(service, FederationServiceGrpc.getDiscoverWithFailoverMethod(), this::discoverWithFailover);
        service = withWatch(service, FederationServiceGrpc.getWatchInClusterMethod(), this::watchInCluster);
        service = withWatch(service, FederationServiceGrpc.getWatchWithFailoverMethod(), this::watchWithFailover);
        var list = FederationServiceGrpc.getListServicesInClusterMethod();
        return PreEncodedMethods.replace(
                service, list, list.getResponseMarshaller(), ServerCalls.asyncUnaryCall(this::listServicesInCluster));
    }

    private void discoverInCluster(DiscoverRequest request, StreamObserver<ByteString> observer) {
        lookups.discover(request, observer, caller -> {
            FederationFields.requireNoMinHealthy(request);
            return discovery(request.getCluster(), request.getNamespace())
                    .discover(caller, GrpcRequestMapper.discover(request, Level.LOCAL));
        });
    }

    private void discoverWithFailover(DiscoverRequest request, StreamObserver<ByteString> observer) {
        lookups.discover(request, observer, caller -> {
            FederationFields.requireNoCluster(request);
            return federation.discoverWithFailover(
                    caller,
                    GrpcRequestMapper.discover(request, Level.LOCAL),
                    Integer.toUnsignedLong(request.getMinHealthy()));
        });
    }

    private void listServicesInCluster(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        lookups.listServices(
                request, observer, () -> discovery(request.getCluster(), request.getNamespace()), Level.LOCAL);
    }

    private void watchInCluster(WatchRequest request, StreamObserver<EncodedWatchResponse> observer) {
        watch(request, observer, (caller, query, sink) -> {
            FederationFields.requireNoMinHealthy(request);
            return federation.watchInCluster(
                    caller, RemoteValidator.selectedCluster(request.getCluster()), query, sink);
        });
    }

    private void watchWithFailover(WatchRequest request, StreamObserver<EncodedWatchResponse> observer) {
        watch(request, observer, (caller, query, sink) -> {
            FederationFields.requireNoCluster(request);
            return federation.watchWithFailover(caller, query, Integer.toUnsignedLong(request.getMinHealthy()), sink);
        });
    }

    private void watch(
            WatchRequest request, StreamObserver<EncodedWatchResponse> observer, GrpcWatchStream.Starter starter) {
        GrpcWatchStream.open(
                (ServerCallStreamObserver<EncodedWatchResponse>) observer,
                watched,
                true,
                BookmarkSharing.NONE,
                () -> GrpcRequestMapper.watch(request, Level.LOCAL),
                starter);
    }

    private DiscoveryOperations discovery(String cluster, String namespace) {
        return federation.discovery(
                RemoteValidator.selectedCluster(cluster), InstanceValidator.namespace("namespace", namespace));
    }

    private static ServerServiceDefinition withLookup(
            ServerServiceDefinition service,
            MethodDescriptor<DiscoverRequest, ?> method,
            ServerCalls.UnaryMethod<DiscoverRequest, ByteString> handler) {
        return PreEncodedMethods.replace(
                service, method, ByteStringMarshaller.BYTES, ServerCalls.asyncUnaryCall(handler));
    }

    private static ServerServiceDefinition withWatch(
            ServerServiceDefinition service,
            MethodDescriptor<WatchRequest, ?> method,
            ServerCalls.ServerStreamingMethod<WatchRequest, EncodedWatchResponse> handler) {
        return PreEncodedMethods.replace(
                service,
                method,
                ProtoUtils.marshaller(EncodedWatchResponse.getDefaultInstance()),
                ServerCalls.asyncServerStreamingCall(handler));
    }
}
