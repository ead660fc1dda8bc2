package io.serviceregistry.client.internal.call;

import static io.serviceregistry.proto.v1.AdminServiceGrpc.getClearWeightOverrideMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getListMembersMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getListWeightOverridesMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getSetWeightOverrideMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getDiscoverMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getGetInstanceMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getListServicesMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getDiscoverInClusterMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getDiscoverWithFailoverMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getListRemotesMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getListServicesInClusterMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getRemoveRemoteMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getSetRemoteMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getDeregisterMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getRegisterMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getRenewMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getReportCheckMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getUpdateMethod;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.RetryClassifier.RetryClass;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.ClearWeightOverrideResponse;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RemoveRemoteResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.ReportCheckResponse;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteResponse;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideResponse;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.UndrainRequest;
import io.serviceregistry.proto.v1.UndrainResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The registry's unary RPCs with protobuf requests and responses, each classified by whether it is safe to retry. Writes that need a
 * request id get a new one, unless the request already has one.
 *
 * <p>The calls of applications have a method each, so that they load no schema descriptors. Administration uses {@link #call}.
 *
 * <p>Thread-safe. Futures fail with {@link io.serviceregistry.client.RegistryException}.
 */
public final class RegistryRpcs implements RegistrationRpcs {

    /** Duration of one long poll of a watch. With the attempt timeout, it bounds the time until a frozen node is noticed. */
    public static final long WATCH_POLL_MILLIS = 5_000;

    private final CallExecutor caller;
    private final RequestIdAllocator ids;
    private final RequestIdTimeSource stamps;
    private final Duration deadline;
    private final Duration attemptTimeout;

    /** Limits each call to {@code deadline} and each of its attempts to {@code attemptTimeout}. */
    public RegistryRpcs(CallExecutor caller, RequestIdAllocator ids, Duration deadline, Duration attemptTimeout) {
        this(caller, ids, new RequestIdTimeSource(caller), deadline, attemptTimeout);
    }

    private RegistryRpcs(
            CallExecutor caller,
            RequestIdAllocator ids,
            RequestIdTimeSource stamps,
            Duration deadline,
            Duration attemptTimeout) {
        this.caller = caller;
        this.ids = ids;
        this.stamps = stamps;
        this.deadline = deadline;
        this.attemptTimeout = attemptTimeout;
    }

    /** Returns the same RPCs with another call deadline. If it has passed, a call makes one brief attempt. */
    public RegistryRpcs withDeadline(Duration other) {
        return other.equals(deadline) ? this : new RegistryRpcs(caller, ids, stamps, other, attemptTimeout);
    }

    /** Sends a request as its {@linkplain RetryClassifier retry class} prescribes, to the node at {@code address} or, if that is null, to any. */
    public <Q extends Message, R extends Message> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, @Nullable String address) {
        return classified(method, request, id -> RetryClassifier.withId(request, id), RetryClassifier::header, address);
    }

    public CompletableFuture<RegisterResponse> register(RegisterRequest.Builder request) {
        return requireClaims(
                request.getInstance(),
                writeWithId(getRegisterMethod(), id -> request.setRequestId(id).build(), RegisterResponse::getHeader));
    }

    @Override
    public CompletableFuture<RegisterResponse> registerAs(RegisterRequest request) {
        // No caller waits for this deadline. If it passed during overload, a lease might be granted that is never
        // renewed.
        RegistryRpcs rpcs = caller.timeouts.isSlow(caller.nowNanos()) ? withDeadline(deadline.multipliedBy(3)) : this;
        return requireClaims(
                request.getInstance(), write(getRegisterMethod(), request, RegisterResponse::getHeader, rpcs.limits()));
    }

    /** Undoes and fails a registration whose exclusive tags the node has ignored, because it is too old to know the field. */
    private CompletableFuture<RegisterResponse> requireClaims(
            InstanceSpec sent, CompletableFuture<RegisterResponse> call) {
        if (sent.getExclusiveTagsCount() == 0) {
            return call;
        }
        return call.thenCompose(response -> response.getExclusiveTagsCount() > 0
                ? CompletableFuture.completedFuture(response)
                : deregister(DeregisterRequest.newBuilder()
                                .setKey(sent.getKey())
                                .setLeaseId(response.getLeaseId()))
                        .handle((removed, failure) -> {
                            throw new FeatureLevelTooLowException(
                                    "exclusive tags need feature level 14, and node "
                                            + response.getHeader().getNodeId() + " runs an older version"
                                            + (failure == null ? "" : "; the instance may be registered without them"),
                                    new ErrorDetails(
                                            ErrorReason.FEATURE_LEVEL_TOO_LOW,
                                            failure == null ? Outcome.NOT_APPLIED : Outcome.INDETERMINATE,
                                            false,
                                            Map.of()),
                                    failure);
                        }));
    }

    /** Renews leases. Renewal is idempotent, so it needs no request id. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        return write(getRenewMethod(), request, RenewResponse::getHeader, limits());
    }

    public CompletableFuture<UpdateResponse> update(UpdateRequest.Builder request) {
        return writeWithId(getUpdateMethod(), id -> request.setRequestId(id).build(), UpdateResponse::getHeader);
    }

    public CompletableFuture<ReportCheckResponse> reportCheck(ReportCheckRequest.Builder request) {
        return writeWithId(
                getReportCheckMethod(), id -> request.setRequestId(id).build(), ReportCheckResponse::getHeader);
    }

    @Override
    public CompletableFuture<UpdateResponse> updateAs(UpdateRequest request) {
        return write(getUpdateMethod(), request, UpdateResponse::getHeader, limits());
    }

    @Override
    public CompletableFuture<DeregisterResponse> deregister(DeregisterRequest.Builder request) {
        return writeWithId(
                getDeregisterMethod(), id -> request.setRequestId(id).build(), DeregisterResponse::getHeader);
    }

    public CompletableFuture<DiscoverResponse> discover(DiscoverRequest request) {
        var method = request.getMinHealthy() > 0
                ? getDiscoverWithFailoverMethod()
                : request.getCluster().isEmpty() ? getDiscoverMethod() : getDiscoverInClusterMethod();
        return read(method, request, request.getRead(), DiscoverResponse::getHeader);
    }

    @Override
    public CompletableFuture<GetInstanceResponse> getInstance(GetInstanceRequest request) {
        return read(getGetInstanceMethod(), request, request.getRead(), GetInstanceResponse::getHeader);
    }

    public CompletableFuture<ListServicesResponse> listServices(ListServicesRequest request) {
        var method = request.getCluster().isEmpty() ? getListServicesMethod() : getListServicesInClusterMethod();
        return read(method, request, request.getRead(), ListServicesResponse::getHeader);
    }

    /** Makes the client prefer another node if the current one does not respond within a second. Never blocks. */
    public void probeNode() {
        stamps.probe(limits(Duration.ofSeconds(1)));
    }

    /** Lists the members without their status. This is background work, so it waits for a slow node instead of trying another. */
    public CompletableFuture<ListMembersResponse> listMemberAddresses() {
        var request = ListMembersRequest.newBuilder().setWithoutStatus(true).build();
        var call = new UnaryCallSpec<>(
                getListMembersMethod(), request, CallRetrySafety.READ, ListMembersResponse::getHeader);
        return caller.call(call.upToDateIf(response -> false), limits(deadline));
    }

    public CompletableFuture<SetWeightOverrideResponse> setWeightOverride(SetWeightOverrideRequest.Builder request) {
        return writeWithId(
                getSetWeightOverrideMethod(),
                id -> request.setRequestId(id).build(),
                SetWeightOverrideResponse::getHeader);
    }

    public CompletableFuture<ClearWeightOverrideResponse> clearWeightOverride(
            ClearWeightOverrideRequest.Builder request) {
        return writeWithId(
                getClearWeightOverrideMethod(),
                id -> request.setRequestId(id).build(),
                ClearWeightOverrideResponse::getHeader);
    }

    public CompletableFuture<ListWeightOverridesResponse> listWeightOverrides(ListWeightOverridesRequest request) {
        return read(getListWeightOverridesMethod(), request, request.getRead(), ListWeightOverridesResponse::getHeader);
    }

    public CompletableFuture<DrainResponse> drain(DrainRequest.Builder request) {
        var method = TrafficServiceGrpc.getDrainMethod();
        return request.getDryRun()
                ? linearizableRead(method, request.build(), DrainResponse::getHeader)
                : writeWithId(method, id -> request.setRequestId(id).build(), DrainResponse::getHeader);
    }

    public CompletableFuture<ShiftTrafficResponse> shiftTraffic(ShiftTrafficRequest.Builder request) {
        var method = TrafficServiceGrpc.getShiftTrafficMethod();
        return request.getDryRun()
                ? linearizableRead(method, request.build(), ShiftTrafficResponse::getHeader)
                : writeWithId(method, id -> request.setRequestId(id).build(), ShiftTrafficResponse::getHeader);
    }

    public CompletableFuture<UndrainResponse> undrain(UndrainRequest.Builder request) {
        return writeWithId(
                TrafficServiceGrpc.getUndrainMethod(),
                id -> request.setRequestId(id).build(),
                UndrainResponse::getHeader);
    }

    public CompletableFuture<ExplainTrafficResponse> explainTraffic(ExplainTrafficRequest request) {
        return read(
                IncidentServiceGrpc.getExplainTrafficMethod(),
                request,
                request.getRead(),
                ExplainTrafficResponse::getHeader);
    }

    public CompletableFuture<ListConsumersResponse> listConsumers(ListConsumersRequest request) {
        var method = DiagnosticsServiceGrpc.getListConsumersMethod();
        return classified(method, request, id -> request, ListConsumersResponse::getHeader, null);
    }

    /** Lists the remote clusters with the mirrors of the node at {@code address}, or of any node if it is null. */
    public CompletableFuture<ListRemotesResponse> listRemotes(@Nullable String address) {
        var request = ListRemotesRequest.getDefaultInstance();
        return classified(getListRemotesMethod(), request, id -> request, ListRemotesResponse::getHeader, address);
    }

    public CompletableFuture<SetRemoteResponse> setRemote(SetRemoteRequest.Builder request) {
        return classified(
                getSetRemoteMethod(),
                request.build(),
                id -> request.setRequestId(id).build(),
                SetRemoteResponse::getHeader,
                null);
    }

    public CompletableFuture<RemoveRemoteResponse> removeRemote(RemoveRemoteRequest.Builder request) {
        return classified(
                getRemoveRemoteMethod(),
                request.build(),
                id -> request.setRequestId(id).build(),
                RemoveRemoteResponse::getHeader,
                null);
    }

    @Override
    public CompletableFuture<RequestId> nextId() {
        return stamps.stamp(limits()).thenApply(ids::next);
    }

    @Override
    public void releaseId(RequestId id) {
        ids.release(id);
    }

    @Override
    public Optional<RegistryException> lastFailure() {
        return caller.lastFailure();
    }

    /** Sends a read whose request has the default consistency. */
    public <Q, R> CompletableFuture<R> linearizableRead(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        return read(method, request, ReadOptions.getDefaultInstance(), header);
    }

    /**
     * Sends a request that a node may hold for {@code waitMillis}. The time limits are extended by the wait, so that only a node which
     * overruns it counts as unhealthy.
     */
    public <Q, R> CompletableFuture<R> longPoll(
            MethodDescriptor<Q, R> method,
            Q request,
            CallRetrySafety kind,
            long waitMillis,
            Function<R, ResponseHeader> header) {
        long now = caller.nowNanos();
        CallTimeLimits limits = new CallTimeLimits(
                now,
                now + deadline.plusMillis(waitMillis).toNanos(),
                attemptTimeout.plusMillis(waitMillis).toNanos());
        // The header of a write dates from before the wait, so it does not confirm the registry time.
        return caller.call(new UnaryCallSpec<>(method, request, kind, header).upToDateIf(response -> false), limits);
    }

    /** Sends a read. Its response proves that the node is up to date only if the read is linearizable. */
    private <Q, R> CompletableFuture<R> read(
            MethodDescriptor<Q, R> method, Q request, ReadOptions read, Function<R, ResponseHeader> header) {
        boolean linearizable = RetryClassifier.isLinearizable(read);
        UnaryCallSpec<Q, R> call = new UnaryCallSpec<>(method, request, CallRetrySafety.READ, header);
        return caller.call(call.upToDateIf(response -> linearizable), limits());
    }

    /** Sends a write that is safe to repeat, because it is idempotent or has a request id. */
    private <Q, R> CompletableFuture<R> write(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header, CallTimeLimits limits) {
        return caller.call(new UnaryCallSpec<>(method, request, CallRetrySafety.REPEATABLE_WRITE, header), limits);
    }

    /** Sends a write with a new request id, and releases the id when the call completes. */
    public <Q, R> CompletableFuture<R> writeWithId(
            MethodDescriptor<Q, R> method, Function<RequestId, Q> request, Function<R, ResponseHeader> header) {
        CallTimeLimits limits = limits();
        return withNewId(limits, id -> write(method, request.apply(id), header, limits));
    }

    /**
     * Sends a request as its retry class prescribes. Loads no schema descriptors for a method that is in the table of {@link RetryClassifier}.
     *
     * @param withId returns the request with an id; called only if its class needs one
     */
    private <Q extends Message, R> CompletableFuture<R> classified(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<RequestId, Q> withId,
            Function<R, ResponseHeader> header,
            @Nullable String address) {
        RetryClass retries = RetryClassifier.classify(method, request);
        CallTimeLimits limits = retries.slow() ? limits(deadline) : limits();
        Predicate<R> upToDate =
                response -> response instanceof StatusResponse status ? status.getReady() : retries.upToDate();
        Function<Q, CompletableFuture<R>> send = sent -> caller.call(
                new UnaryCallSpec<>(method, sent, retries.safety(), header, upToDate, false, address), limits);
        return retries.needsId() ? withNewId(limits, withId.andThen(send)) : send.apply(request);
    }

    private <R> CompletableFuture<R> withNewId(CallTimeLimits limits, Function<RequestId, CompletableFuture<R>> write) {
        // The deadline includes fetching the registry time.
        return stamps.stamp(limits).thenCompose(stampMillis -> {
            RequestId id = ids.next(stampMillis);
            return write.apply(id).whenComplete((response, error) -> ids.release(id));
        });
    }

    private CallTimeLimits limits() {
        return limits(attemptTimeout);
    }

    private CallTimeLimits limits(Duration attempt) {
        long now = caller.nowNanos();
        return new CallTimeLimits(now, now + deadline.toNanos(), attempt.toNanos());
    }
}
