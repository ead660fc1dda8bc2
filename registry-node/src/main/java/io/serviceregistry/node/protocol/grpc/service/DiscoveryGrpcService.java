package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.watch.BookmarkSharing;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListChangesResponse;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code DiscoveryService} by calling {@link DiscoveryOperations} and {@link WatchOperations}.
 *
 * <p>{@code Discover} and {@code Watch} responses make up most of the traffic, so they are assembled from pre-encoded parts. Their wire
 * format is that of the public schema.
 */
public final class DiscoveryGrpcService implements BindableService, DiscoveryServiceGrpc.AsyncService {
    private final DiscoveryOperations discovery;
    private final NamespaceLister namespaces;
    private final RecentChangesReader pastChanges;
    private final ResponseHeaderMapper headers;
    private final LookupResponder lookups;
    private final WatchOperations watches;
    private final WatchResponseMapper watched;

    DiscoveryGrpcService(
            DiscoveryOperations discovery,
            NamespaceLister namespaces,
            RecentChangesReader pastChanges,
            WatchOperations watches,
            LookupResponder lookups,
            WatchResponseMapper watched,
            ResponseHeaderMapper headers) {
        this.discovery = discovery;
        this.namespaces = namespaces;
        this.pastChanges = pastChanges;
        this.headers = headers;
        this.watches = watches;
        this.lookups = lookups;
        this.watched = watched;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition withDiscover = PreEncodedMethods.replace(
                DiscoveryServiceGrpc.bindService(this),
                DiscoveryServiceGrpc.getDiscoverMethod(),
                ByteStringMarshaller.BYTES,
                ServerCalls.asyncUnaryCall(this::answer));
        return PreEncodedMethods.replace(
                withDiscover,
                DiscoveryServiceGrpc.getWatchMethod(),
                ProtoUtils.marshaller(EncodedWatchResponse.getDefaultInstance()),
                ServerCalls.asyncServerStreamingCall(this::open));
    }

    private void open(WatchRequest request, StreamObserver<EncodedWatchResponse> observer) {
        GrpcWatchStream.open(
                (ServerCallStreamObserver<EncodedWatchResponse>) observer,
                watched,
                false,
                new BookmarkSharing(
                        request.getBookmarkSharing().getGroupId(),
                        request.getBookmarkSharing().getWatchId()),
                () -> {
                    FederationFields.requireNoCluster(request);
                    FederationFields.requireNoMinHealthy(request);
                    return GrpcRequestMapper.watch(request, Level.LINEARIZABLE);
                },
                watches::watch);
    }

    private void answer(DiscoverRequest request, StreamObserver<ByteString> observer) {
        lookups.discover(request, observer, caller -> {
            FederationFields.requireNoCluster(request);
            FederationFields.requireNoMinHealthy(request);
            return discovery.discover(caller, GrpcRequestMapper.discover(request, Level.LINEARIZABLE));
        });
    }

    @Override
    public void getInstance(GetInstanceRequest request, StreamObserver<GetInstanceResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> discovery.instance(
                        caller,
                        RequestFields.key("key", request.hasKey(), request.getKey()),
                        RequestFields.read(request.getRead())),
                answer -> GetInstanceResponse.newBuilder()
                        .setHeader(headers.of(answer.from()))
                        .setInstance(InstanceProtoMapper.instance(answer.instance(), answer.from()))
                        .build());
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        lookups.listServices(
                request,
                observer,
                () -> {
                    FederationFields.requireNoCluster(request);
                    return discovery;
                },
                Level.LINEARIZABLE);
    }

    @Override
    public void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> observer) {
        UnaryResponder.read(observer, caller -> namespaces.listNamespaces(caller, request), Supplier::get);
    }

    @Override
    public void listChanges(ListChangesRequest request, StreamObserver<ListChangesResponse> observer) {
        UnaryResponder.read(observer, caller -> pastChanges.listChanges(caller, request), Supplier::get);
    }
}
