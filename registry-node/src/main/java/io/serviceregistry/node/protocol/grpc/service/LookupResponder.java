package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceResult;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceSummary;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServicesResult;
import io.serviceregistry.node.api.operation.InstancePager.Page;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.OtherNamespaces;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.CallExecutorSelector;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusCount;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Responds to the lookups of instances and services, in the local catalog or in a mirror. Thread-safe. */
final class LookupResponder {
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
    private final LookupResultCache selections;
    private final Function<AuthorizedReadView, ResponseHeader> headers;

    /** @param largeResponses builds the responses that would occupy an event loop for too long */
    LookupResponder(
            Executor largeResponses,
            LookupResultCache selections,
            Function<AuthorizedReadView, ResponseHeader> headers) {
        this.largeResponses = largeResponses;
        this.selections = selections;
        this.headers = headers;
    }

    static EmptyReason emptyReason(DiscoveryOperations.EmptyReason reason) {
        return ProtoEnumMapper.of(EMPTY_REASONS, reason);
    }

    /** Invokes a lookup for the current caller, and sends its pre-encoded result. */
    void discover(
            DiscoverRequest request,
            StreamObserver<ByteString> observer,
            Function<ApiCaller, CompletableFuture<ServiceResult>> lookup) {
        MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
        UnaryResponder.respond(
                observer,
                CallKind.READ,
                () -> lookup.apply(CallerContext.current())
                        .thenCompose(answer -> encode(answer, request.getWithoutLeaseState(), reservation)));
    }

    /**
     * Lists services for the current caller, and sends the result.
     *
     * @param discovery supplies the operations of the requested cluster, or throws if the request is invalid
     * @param defaultLevel the consistency of a request that names none
     */
    void listServices(
            ListServicesRequest request,
            StreamObserver<ListServicesResponse> observer,
            Supplier<DiscoveryOperations> discovery,
            ReadConsistencyParameters.Level defaultLevel) {
        UnaryResponder.read(
                observer,
                caller -> discovery
                        .get()
                        .services(
                                caller,
                                request.getNamespace(),
                                Integer.toUnsignedLong(request.getPageSize()),
                                request.getPageToken(),
                                RequestFields.read(request.getRead(), defaultLevel)),
                this::response);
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

    /**
     * Encodes the response without instances and appends the pre-encoded instance list. Protobuf parses concatenated encodings as one
     * merged message.
     */
    private ByteString response(ServiceResult answer, boolean withoutLeases) {
        EncodedLookupResult chosen = selections.of(
                answer.from().origin().remoteName(), answer.from().view(), answer.service(), answer.criteria());
        SelectedInstances selection = chosen.selection();
        Page page = answer.paging().of(selection.instances());
        DiscoverResponse.Builder response = DiscoverResponse.newBuilder()
                .setHeader(headers.apply(answer.from()))
                .setService(answer.service().service())
                .setHeld(selection.held())
                .setTotal(selection.total())
                .setSpilledOver(selection.spilledOver())
                .setNextPageToken(page.nextToken())
                .setMatching(selection.instances().size());
        selection.emptyReason().ifPresent(reason -> response.setEmptyReason(emptyReason(reason)));
        if (selection.total() == 0) {
            response.addAllOtherNamespaces(OtherNamespaces.of(
                    answer.from().view(),
                    answer.service().service(),
                    answer.from().permissions()::canDiscover));
        }
        // A mirror has no leases.
        boolean plain = withoutLeases || !answer.from().origin().isLocal();
        return response.build()
                .toByteString()
                .concat(plain ? chosen.withoutLeases(page) : chosen.withLeases(page, answer.from()));
    }

    private ListServicesResponse response(ServicesResult answer) {
        ListServicesResponse.Builder response = ListServicesResponse.newBuilder()
                .setHeader(headers.apply(answer.from()))
                .setNextPageToken(answer.nextPageToken());
        answer.services().forEach(service -> response.addServices(summary(service)));
        return response.build();
    }

    private static io.serviceregistry.proto.v1.ServiceSummary summary(ServiceSummary service) {
        io.serviceregistry.proto.v1.ServiceSummary.Builder summary =
                io.serviceregistry.proto.v1.ServiceSummary.newBuilder()
                        .setNamespace(service.service().namespace())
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
