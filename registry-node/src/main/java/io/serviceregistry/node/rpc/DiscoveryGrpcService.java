package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.door.EnumPairs;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.Discovery.ServiceAnswer;
import io.serviceregistry.node.service.Discovery.ServiceSummary;
import io.serviceregistry.node.service.Discovery.ServicesAnswer;
import io.serviceregistry.node.service.NamespaceList;
import io.serviceregistry.node.service.Paging.Page;
import io.serviceregistry.node.service.PastChanges;
import io.serviceregistry.node.service.Selection;
import io.serviceregistry.node.service.Watches;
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
 * Serves the gRPC {@code DiscoveryService} by calling {@link Discovery} and {@link Watches}.
 *
 * <p>{@code Discover} and {@code Watch} responses make up most of the traffic, so they are assembled from pre-encoded parts. Their wire
 * format is that of the public schema.
 */
public final class DiscoveryGrpcService implements BindableService, DiscoveryServiceGrpc.AsyncService {
    private static final Map<Discovery.EmptyReason, EmptyReason> EMPTY_REASONS =
            EnumPairs.toSchema(Discovery.EmptyReason.class, EmptyReason.class, "EMPTY_REASON_");

    /**
     * Maximum number of instances of a service whose response is built on the calling thread. Selecting and encoding that many takes about
     * a millisecond.
     */
    private static final int SMALL_SERVICE = 100;

    /** Estimated size of one encoded instance. */
    private static final int INSTANCE_BYTES = 256;

    private final Executor largeAnswers;
    private final Discovery discovery;
    private final NamespaceList namespaces;
    private final PastChanges pastChanges;
    private final HeaderMapper headers;
    private final EncodedSelections selections;
    private final Watches watches;
    private final WatchMapper watched;

    public DiscoveryGrpcService(
            Discovery discovery,
            NamespaceList namespaces,
            PastChanges pastChanges,
            Watches watches,
            Executor largeAnswers,
            HeaderMapper headers) {
        this.discovery = discovery;
        this.namespaces = namespaces;
        this.pastChanges = pastChanges;
        this.headers = headers;
        this.watches = watches;
        this.largeAnswers = largeAnswers;
        EncodedInstances instances = new EncodedInstances();
        this.selections = new EncodedSelections(instances);
        this.watched = new WatchMapper(headers, instances, watches);
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition answering = EncodedMethod.replace(
                DiscoveryServiceGrpc.bindService(this),
                DiscoveryServiceGrpc.getDiscoverMethod(),
                BytesMarshaller.BYTES,
                ServerCalls.asyncUnaryCall(this::answer));
        return EncodedMethod.replace(
                answering,
                DiscoveryServiceGrpc.getWatchMethod(),
                ProtoUtils.marshaller(EncodedWatchResponse.getDefaultInstance()),
                ServerCalls.asyncServerStreamingCall(this::open));
    }

    private void open(WatchRequest request, StreamObserver<EncodedWatchResponse> observer) {
        WatchStream.open(request, (ServerCallStreamObserver<EncodedWatchResponse>) observer, watches, watched);
    }

    static EmptyReason emptyReason(Discovery.EmptyReason reason) {
        return EnumPairs.of(EMPTY_REASONS, reason);
    }

    private void answer(DiscoverRequest request, StreamObserver<ByteString> observer) {
        Reservation reservation = BudgetedCalls.reservation();
        UnaryCall.respond(
                observer,
                Kind.READ,
                () -> discovery
                        .discover(Callers.current(), RequestMapper.discover(request))
                        .thenCompose(answer -> encode(answer, request.getWithoutLeaseState(), reservation)));
    }

    /**
     * Encodes the response. A large service is encoded on another thread, because the caller may be an event loop ({@link CallThreads})
     * that also reads the renewals of other clients.
     */
    private CompletableFuture<ByteString> encode(ServiceAnswer answer, boolean withoutLeases, Reservation reservation) {
        int size = answer.from().view().sizeOf(answer.service());
        int limit = answer.paging().limit();
        long estimate = (long) INSTANCE_BYTES * (limit == 0 ? size : Math.min(limit, size));
        Supplier<CompletableFuture<ByteString>> encoded =
                () -> reservation.build(estimate, () -> response(answer, withoutLeases));
        return size > SMALL_SERVICE
                ? CompletableFuture.supplyAsync(encoded, largeAnswers).thenCompose(Function.identity())
                : encoded.get();
    }

    @Override
    public void getInstance(GetInstanceRequest request, StreamObserver<GetInstanceResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> discovery.instance(
                        Callers.current(),
                        RequestMapper.key("key", request.hasKey(), request.getKey()),
                        RequestMapper.read(request.getRead())),
                answer -> GetInstanceResponse.newBuilder()
                        .setHeader(headers.of(answer.from()))
                        .setInstance(InstanceMapper.instance(answer.instance(), answer.from()))
                        .build());
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> discovery.services(
                        Callers.current(),
                        request.getNamespace(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestMapper.read(request.getRead())),
                this::response);
    }

    @Override
    public void listNamespaces(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> namespaces.page(
                        Callers.current(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestMapper.read(request.getRead())),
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
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> pastChanges.page(
                        Callers.current(),
                        RequestMapper.changes(request),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken()),
                page -> ListChangesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllChanges(page.changes().stream()
                                .map(InstanceMapper::past)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .setOldestRevision(page.oldestRevision())
                        .setNewestRevision(page.newestRevision())
                        .build());
    }

    private static NamespaceSummary summary(NamespaceList.Summary namespace) {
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
    private ByteString response(ServiceAnswer answer, boolean withoutLeases) {
        EncodedSelection chosen = selections.of(answer.from().view(), answer.service(), answer.choice());
        Selection selection = chosen.selection();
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

    private ListServicesResponse response(ServicesAnswer answer) {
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
                        .setStatus(InstanceMapper.status(status))
                        .setCount(count)));
        return summary.build();
    }
}
