package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceResult;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceSummary;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServicesResult;
import io.serviceregistry.node.api.operation.InstancePager.Page;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ProtoEnumMapper;
import io.serviceregistry.node.protocol.common.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.CallExecutorSelector;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListChangesResponse;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.NamespaceSummary;
import io.serviceregistry.proto.v1.StatusCount;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the gRPC {@code DiscoveryService} by calling {@link DiscoveryOperations} and {@link WatchOperations}.
 *
 * <p>{@code Discover} and {@code Watch} responses make up most of the traffic, so they are assembled from pre-encoded parts. Their wire
 * format is that of the public schema.
 */
public final class DiscoveryGrpcService implements BindableService, DiscoveryServiceGrpc.AsyncService {
    private static final Map<DiscoveryOperations.EmptyReason, EmptyReason> EMPTY_REASONS =
            ProtoEnumMapper.toSchema(DiscoveryOperations.EmptyReason.class, EmptyReason.class, "EMPTY_REASON_");

    /**
     * Maximum number of instances of a service whose response is built on the calling thread. Selecting and encoding that many takes about
     * a millisecond.
     */
    private static final int SMALL_SERVICE = 100;

    /** Estimated size of one encoded instance. */
    private static final int INSTANCE_BYTES = 256;

    private final Executor largeResponses;
    private final DiscoveryOperations discovery;
    private final NamespaceLister namespaces;
    private final RecentChangesReader pastChanges;
    private final ResponseHeaderMapper headers;
    private final LookupResultCache selections;
    private final WatchOperations watches;
    private final WatchResponseMapper watched;

    public DiscoveryGrpcService(
            DiscoveryOperations discovery,
            NamespaceLister namespaces,
            RecentChangesReader pastChanges,
            WatchOperations watches,
            Executor largeResponses,
            ResponseHeaderMapper headers) {
        this.discovery = discovery;
        this.namespaces = namespaces;
        this.pastChanges = pastChanges;
        this.headers = headers;
        this.watches = watches;
        this.largeResponses = largeResponses;
        ProtobufInstanceCache instances = new ProtobufInstanceCache();
        this.selections = new LookupResultCache(instances);
        this.watched = new WatchResponseMapper(headers, instances, watches);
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
        GrpcWatchStream.open(request, (ServerCallStreamObserver<EncodedWatchResponse>) observer, watches, watched);
    }

    static EmptyReason emptyReason(DiscoveryOperations.EmptyReason reason) {
        return ProtoEnumMapper.of(EMPTY_REASONS, reason);
    }

    private void answer(DiscoverRequest request, StreamObserver<ByteString> observer) {
        MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
        UnaryResponder.respond(
                observer,
                CallKind.READ,
                () -> discovery
                        .discover(CallerContext.current(), GrpcRequestMapper.discover(request))
                        .thenCompose(answer -> encode(answer, request.getWithoutLeaseState(), reservation)));
    }

    /**
     * Encodes the response. A large service is encoded on another thread, because the caller may be an event loop ({@link CallExecutorSelector})
     * that also reads the renewals of other clients.
     */
    private CompletableFuture<ByteString> encode(
            ServiceResult answer, boolean withoutLeases, MemoryReservation reservation) {
        int size = answer.from().view().sizeOf(answer.service());
        int limit = answer.paging().limit();
        long estimate = (long) INSTANCE_BYTES * (limit == 0 ? size : Math.min(limit, size));
        Supplier<CompletableFuture<ByteString>> encoded =
                () -> reservation.build(estimate, () -> response(answer, withoutLeases));
        return size > SMALL_SERVICE
                ? CompletableFuture.supplyAsync(encoded, largeResponses).thenCompose(Function.identity())
                : encoded.get();
    }

    @Override
    public void getInstance(GetInstanceRequest request, StreamObserver<GetInstanceResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> discovery.instance(
                        caller,
                        GrpcRequestMapper.key("key", request.hasKey(), request.getKey()),
                        GrpcRequestMapper.read(request.getRead())),
                answer -> GetInstanceResponse.newBuilder()
                        .setHeader(headers.of(answer.from()))
                        .setInstance(InstanceProtoMapper.instance(answer.instance(), answer.from()))
                        .build());
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> discovery.services(
                        caller,
                        request.getNamespace(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                this::response);
    }

    @Override
    public void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> namespaces.page(
                        caller,
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListNamespacesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllNamespaces(page.namespaces().stream()
                                .map(DiscoveryGrpcService::summary)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void listChanges(ListChangesRequest request, StreamObserver<ListChangesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> pastChanges.page(
                        caller,
                        GrpcRequestMapper.changes(request),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken()),
                page -> ListChangesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllChanges(page.changes().stream()
                                .map(InstanceProtoMapper::past)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .setOldestRevision(page.oldestRevision())
                        .setNewestRevision(page.newestRevision())
                        .build());
    }

    private static NamespaceSummary summary(NamespaceLister.Summary namespace) {
        return NamespaceSummary.newBuilder()
                .setNamespace(namespace.namespace())
                .setServices(namespace.services())
                .setImpairedServices(namespace.impairedServices())
                .setHeldServices(namespace.heldServices())
                .setTotal(namespace.total())
                .setHealthy(namespace.healthy())
                .build();
    }

    /**
     * Encodes the response without instances and appends the pre-encoded instance list. Protobuf parses concatenated encodings as one
     * merged message.
     */
    private ByteString response(ServiceResult answer, boolean withoutLeases) {
        EncodedLookupResult chosen = selections.of(answer.from().view(), answer.service(), answer.criteria());
        SelectedInstances selection = chosen.selection();
        Page page = answer.paging().of(selection.instances());
        DiscoverResponse.Builder response = DiscoverResponse.newBuilder()
                .setHeader(headers.of(answer.from()))
                .setService(answer.service().service())
                .setHeld(selection.held())
                .setTotal(selection.total())
                .setSpilledOver(selection.spilledOver())
                .setNextPageToken(page.nextToken())
                .setMatching(selection.instances().size());
        selection.emptyReason().ifPresent(reason -> response.setEmptyReason(emptyReason(reason)));
        return response.build()
                .toByteString()
                .concat(withoutLeases ? chosen.withoutLeases(page) : chosen.withLeases(page, answer.from()));
    }

    private ListServicesResponse response(ServicesResult answer) {
        ListServicesResponse.Builder response = ListServicesResponse.newBuilder()
                .setHeader(headers.of(answer.from()))
                .setNextPageToken(answer.nextPageToken());
        answer.services().forEach(service -> response.addServices(summary(service)));
        return response.build();
    }

    private static io.serviceregistry.proto.v1.ServiceSummary summary(ServiceSummary service) {
        io.serviceregistry.proto.v1.ServiceSummary.Builder summary =
                io.serviceregistry.proto.v1.ServiceSummary.newBuilder()
                        .setService(service.service().service())
                        .setTotal(service.total())
                        .setHealthy(service.healthy())
                        .setHeld(service.held())
                        .setModifiedRevision(service.modifiedRevision());
        service.counts()
                .forEach((status, count) -> summary.addCounts(StatusCount.newBuilder()
                        .setStatus(InstanceProtoMapper.status(status))
                        .setCount(count)));
        return summary.build();
    }
}
