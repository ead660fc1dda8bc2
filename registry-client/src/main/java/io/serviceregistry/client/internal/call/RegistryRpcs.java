package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListMissingRightsRequest;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.ReportCheckResponse;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.RevokeGrantResponse;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetAccessModeResponse;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.proto.v1.TransferLeadershipResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The registry's unary RPCs with protobuf requests and responses, each classified by whether it is safe to retry. Writes that need a
 * request id get a new one, unless the request already has one.
 *
 * <p>Thread-safe. Futures fail with {@link io.serviceregistry.client.RegistryException}.
 */
public final class RegistryRpcs implements RegistrationRpcs {

    private final CallExecutor caller;
    private final RequestIdAllocator ids;
    private final RequestTimestamper stamps;
    private final Duration deadline;
    private final Duration attemptTimeout;

    /** Limits each call to {@code deadline} and each of its attempts to {@code attemptTimeout}. */
    public RegistryRpcs(CallExecutor caller, RequestIdAllocator ids, Duration deadline, Duration attemptTimeout) {
        this.caller = caller;
        this.ids = ids;
        this.stamps = new RequestTimestamper(caller);
        this.deadline = deadline;
        this.attemptTimeout = attemptTimeout;
    }

    /** Registers an instance, using a new request id. */
    public CompletableFuture<RegisterResponse> register(RegisterRequest.Builder request) {
        return withRequestId(
                (id, limits) -> send(register(request.setRequestId(id).build()), limits));
    }

    @Override
    public CompletableFuture<RegisterResponse> registerAs(RegisterRequest request) {
        return send(register(request), limits());
    }

    /** Renews leases. Renewal is idempotent, so it needs no request id. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        return send(
                new CallSpec<>(
                        RegistrationServiceGrpc.getRenewMethod(),
                        request,
                        CallKind.REPEATABLE_WRITE,
                        RenewResponse::getHeader),
                limits());
    }

    /** Updates an instance, using a new request id. */
    public CompletableFuture<UpdateResponse> update(UpdateRequest.Builder request) {
        return withRequestId(
                (id, limits) -> send(update(request.setRequestId(id).build()), limits));
    }

    /** Reports the result of one health check. */
    public CompletableFuture<ReportCheckResponse> reportCheck(ReportCheckRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        RegistrationServiceGrpc.getReportCheckMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        ReportCheckResponse::getHeader),
                limits));
    }

    @Override
    public CompletableFuture<UpdateResponse> updateAs(UpdateRequest request) {
        return send(update(request), limits());
    }

    @Override
    public CompletableFuture<DeregisterResponse> deregister(DeregisterRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        RegistrationServiceGrpc.getDeregisterMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        DeregisterResponse::getHeader),
                limits));
    }

    /** Returns the instances of a service. */
    public CompletableFuture<DiscoverResponse> discover(DiscoverRequest request) {
        CallSpec<DiscoverRequest, DiscoverResponse> call = new CallSpec<>(
                DiscoveryServiceGrpc.getDiscoverMethod(), request, CallKind.READ, DiscoverResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    @Override
    public CompletableFuture<GetInstanceResponse> getInstance(GetInstanceRequest request) {
        CallSpec<GetInstanceRequest, GetInstanceResponse> call = new CallSpec<>(
                DiscoveryServiceGrpc.getGetInstanceMethod(), request, CallKind.READ, GetInstanceResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    public CompletableFuture<ListServicesResponse> listServices(ListServicesRequest request) {
        CallSpec<ListServicesRequest, ListServicesResponse> call = new CallSpec<>(
                DiscoveryServiceGrpc.getListServicesMethod(), request, CallKind.READ, ListServicesResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    public CompletableFuture<ListNamespacesResponse> listNamespaces(ListNamespacesRequest request) {
        CallSpec<ListNamespacesRequest, ListNamespacesResponse> call = new CallSpec<>(
                DiscoveryServiceGrpc.getListNamespacesMethod(),
                request,
                CallKind.READ,
                ListNamespacesResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    /** Returns the status of the node at {@code address}, or of any node if it is null. */
    public CompletableFuture<StatusResponse> status(@Nullable String address) {
        CallSpec<StatusRequest, StatusResponse> call = RequestTimestamper.statusCall();
        return send(address == null ? call : call.pinnedTo(address), limits());
    }

    public CompletableFuture<ListMembersResponse> listMembers() {
        CallSpec<ListMembersRequest, ListMembersResponse> call = new CallSpec<>(
                AdminServiceGrpc.getListMembersMethod(),
                ListMembersRequest.getDefaultInstance(),
                CallKind.READ,
                ListMembersResponse::getHeader);
        return send(call.upToDateIf(response -> false), limits());
    }

    /** Adds a cluster member. Idempotent. A single attempt may use the whole deadline. */
    public CompletableFuture<AddMemberResponse> addMember(AddMemberRequest request) {
        return sendWithoutAttemptTimeout(new CallSpec<>(
                AdminServiceGrpc.getAddMemberMethod(),
                request,
                CallKind.REPEATABLE_WRITE,
                AddMemberResponse::getHeader));
    }

    /** Removes a cluster member. Not retried once it may have succeeded. A single attempt may use the whole deadline. */
    public CompletableFuture<RemoveMemberResponse> removeMember(RemoveMemberRequest request) {
        return sendWithoutAttemptTimeout(new CallSpec<>(
                AdminServiceGrpc.getRemoveMemberMethod(),
                request,
                CallKind.SINGLE_WRITE,
                RemoveMemberResponse::getHeader));
    }

    /** Replaces a member's disk. Not retried once it may have succeeded, as the retry would be rejected. */
    public CompletableFuture<ReplaceMemberResponse> replaceMember(ReplaceMemberRequest request) {
        return sendWithoutAttemptTimeout(new CallSpec<>(
                AdminServiceGrpc.getReplaceMemberMethod(),
                request,
                CallKind.SINGLE_WRITE,
                ReplaceMemberResponse::getHeader));
    }

    /** Transfers leadership. Has no request id, so it is not retried once it may have succeeded. */
    public CompletableFuture<TransferLeadershipResponse> transferLeadership(TransferLeadershipRequest request) {
        CallSpec<TransferLeadershipRequest, TransferLeadershipResponse> call = new CallSpec<>(
                AdminServiceGrpc.getTransferLeadershipMethod(),
                request,
                CallKind.SINGLE_WRITE,
                TransferLeadershipResponse::getHeader);
        return sendWithoutAttemptTimeout(call);
    }

    /** Sends a call whose attempts may each use the whole deadline, because an election takes longer than a write. */
    private <Q, R> CompletableFuture<R> sendWithoutAttemptTimeout(CallSpec<Q, R> call) {
        CallTimeLimits limits = limits();
        return caller.call(call, new CallTimeLimits(limits.startNanos(), limits.deadlineAtNanos(), deadline.toNanos()));
    }

    /** Sets a status override, using a new request id. */
    public CompletableFuture<SetOverrideResponse> setOverride(SetOverrideRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AdminServiceGrpc.getSetOverrideMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        SetOverrideResponse::getHeader),
                limits));
    }

    /** Clears a status override, using a new request id. */
    public CompletableFuture<ClearOverrideResponse> clearOverride(ClearOverrideRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AdminServiceGrpc.getClearOverrideMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        ClearOverrideResponse::getHeader),
                limits));
    }

    public CompletableFuture<ListOverridesResponse> listOverrides(ListOverridesRequest request) {
        CallSpec<ListOverridesRequest, ListOverridesResponse> call = new CallSpec<>(
                AdminServiceGrpc.getListOverridesMethod(), request, CallKind.READ, ListOverridesResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    /** Releases a service from self-preservation, using a new request id. */
    public CompletableFuture<ReleaseHoldResponse> releaseHold(ReleaseHoldRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AdminServiceGrpc.getReleaseHoldMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        ReleaseHoldResponse::getHeader),
                limits));
    }

    /** Returns this client's identity and permissions, as seen by the registry. */
    public CompletableFuture<WhoAmIResponse> whoAmI() {
        CallSpec<WhoAmIRequest, WhoAmIResponse> call = new CallSpec<>(
                AccessServiceGrpc.getWhoAmIMethod(),
                WhoAmIRequest.getDefaultInstance(),
                CallKind.READ,
                WhoAmIResponse::getHeader);
        return send(call.upToDateIf(response -> false), limits());
    }

    /** Creates or replaces an access grant. */
    public CompletableFuture<SetGrantResponse> setGrant(SetGrantRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AccessServiceGrpc.getSetGrantMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        SetGrantResponse::getHeader),
                limits));
    }

    /** Revokes an access grant. Revoking the grant of a token invalidates the token. */
    public CompletableFuture<RevokeGrantResponse> revokeGrant(RevokeGrantRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AccessServiceGrpc.getRevokeGrantMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        RevokeGrantResponse::getHeader),
                limits));
    }

    /** Returns a page of access grants, the first page if the page token is empty. */
    public CompletableFuture<ListGrantsResponse> listGrants(ListGrantsRequest request) {
        CallSpec<ListGrantsRequest, ListGrantsResponse> call = new CallSpec<>(
                AccessServiceGrpc.getListGrantsMethod(), request, CallKind.READ, ListGrantsResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
    }

    /** Turns the enforcement of access control on or off. */
    public CompletableFuture<SetAccessModeResponse> setAccessMode(SetAccessModeRequest.Builder request) {
        return withRequestId((id, limits) -> send(
                new CallSpec<>(
                        AccessServiceGrpc.getSetAccessModeMethod(),
                        request.setRequestId(id).build(),
                        CallKind.REPEATABLE_WRITE,
                        SetAccessModeResponse::getHeader),
                limits));
    }

    /** Lists the callers that lacked a permission at the node at "host:port". Each node tracks only its own callers. */
    public CompletableFuture<ListMissingRightsResponse> listMissingRights(String address) {
        CallSpec<ListMissingRightsRequest, ListMissingRightsResponse> call = new CallSpec<>(
                AccessServiceGrpc.getListMissingRightsMethod(),
                ListMissingRightsRequest.getDefaultInstance(),
                CallKind.READ,
                ListMissingRightsResponse::getHeader);
        return send(call.upToDateIf(response -> false).pinnedTo(address), limits());
    }

    /** Returns a page of a service's change history, with the caller and the reason of each change. */
    public CompletableFuture<ListHistoryResponse> listHistory(ListHistoryRequest request) {
        CallSpec<ListHistoryRequest, ListHistoryResponse> call = new CallSpec<>(
                AccessServiceGrpc.getListHistoryMethod(), request, CallKind.READ, ListHistoryResponse::getHeader);
        return send(call.upToDateIf(response -> isLinearizable(request.getRead())), limits());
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

    private interface RequestSender<R> {
        CompletableFuture<R> send(RequestId id, CallTimeLimits limits);
    }

    private <R> CompletableFuture<R> withRequestId(RequestSender<R> request) {
        CallTimeLimits limits = limits(); // the deadline includes fetching the registry time
        return stamps.stamp(limits).thenCompose(stampMillis -> {
            RequestId id = ids.next(stampMillis);
            return request.send(id, limits).whenComplete((response, error) -> ids.release(id));
        });
    }

    private <Q, R> CompletableFuture<R> send(CallSpec<Q, R> call, CallTimeLimits limits) {
        return caller.call(call, limits);
    }

    private CallTimeLimits limits() {
        long now = caller.nowNanos();
        return new CallTimeLimits(now, now + deadline.toNanos(), attemptTimeout.toNanos());
    }

    private static CallSpec<RegisterRequest, RegisterResponse> register(RegisterRequest request) {
        return new CallSpec<>(
                RegistrationServiceGrpc.getRegisterMethod(),
                request,
                CallKind.REPEATABLE_WRITE,
                RegisterResponse::getHeader);
    }

    private static CallSpec<UpdateRequest, UpdateResponse> update(UpdateRequest request) {
        return new CallSpec<>(
                RegistrationServiceGrpc.getUpdateMethod(),
                request,
                CallKind.REPEATABLE_WRITE,
                UpdateResponse::getHeader);
    }

    private static boolean isLinearizable(ReadOptions read) {
        Consistency consistency = read.getConsistency();
        return consistency == Consistency.CONSISTENCY_LINEARIZABLE
                || consistency == Consistency.CONSISTENCY_UNSPECIFIED;
    }
}
