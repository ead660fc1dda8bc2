package io.serviceregistry.client.internal.call;

import static io.serviceregistry.proto.v1.AccessServiceGrpc.getDescribeSignOnMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getListGrantsMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getListHistoryMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getListMissingRightsMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getRevokeGrantMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getSetAccessModeMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getSetGrantMethod;
import static io.serviceregistry.proto.v1.AccessServiceGrpc.getWhoAmIMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getAddMemberMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getBootstrapClusterMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getClearOverrideMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getClearWeightOverrideMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getFinalizeUpgradeMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getListMembersMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getListOverridesMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getListWeightOverridesMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getReleaseHoldMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getRemoveMemberMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getReplaceMemberMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getSetOverrideMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getSetWeightOverrideMethod;
import static io.serviceregistry.proto.v1.AdminServiceGrpc.getTransferLeadershipMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getDiscoverMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getGetInstanceMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getListNamespacesMethod;
import static io.serviceregistry.proto.v1.DiscoveryServiceGrpc.getListServicesMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getDiscoverInClusterMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getDiscoverWithFailoverMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getListRemotesMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getListServicesInClusterMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getRemoveRemoteMethod;
import static io.serviceregistry.proto.v1.FederationServiceGrpc.getSetRemoteMethod;
import static io.serviceregistry.proto.v1.LockServiceGrpc.getResumeLocksMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getDeregisterMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getRegisterMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getRenewMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getReportCheckMethod;
import static io.serviceregistry.proto.v1.RegistrationServiceGrpc.getUpdateMethod;

import io.grpc.MethodDescriptor;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.BackupImportServiceGrpc;
import io.serviceregistry.proto.v1.BootstrapClusterRequest;
import io.serviceregistry.proto.v1.BootstrapClusterResponse;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.ClearWeightOverrideResponse;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DescribeSignOnRequest;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.ExtendHoldRequest;
import io.serviceregistry.proto.v1.ExtendHoldResponse;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import io.serviceregistry.proto.v1.FinalizeUpgradeResponse;
import io.serviceregistry.proto.v1.GetDiagnosticsRequest;
import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ImportInstanceRequest;
import io.serviceregistry.proto.v1.ImportInstanceResponse;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListConsumersRequest;
import io.serviceregistry.proto.v1.ListConsumersResponse;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListMissingRightsRequest;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RemoveRemoteResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.ReportCheckRequest;
import io.serviceregistry.proto.v1.ReportCheckResponse;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.ResumeLocksResponse;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.RevokeGrantResponse;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.SearchHistoryResponse;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetAccessModeResponse;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetQuotaResponse;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.SetRemoteResponse;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideResponse;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.proto.v1.TransferLeadershipResponse;
import io.serviceregistry.proto.v1.UndrainRequest;
import io.serviceregistry.proto.v1.UndrainResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import io.serviceregistry.proto.v1.WhoAmIRequest;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The registry's unary RPCs with protobuf requests and responses, each classified by whether it is safe to retry. Writes that need a
 * request id get a new one, unless the request already has one.
 *
 * <p>Thread-safe. Futures fail with {@link io.serviceregistry.client.RegistryException}.
 */
public final class RegistryRpcs implements RegistrationRpcs {

    /** The consistency of RPCs that have no read options, and that any node serves from its own state. */
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_LOCAL)
            .build();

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

    public CompletableFuture<RegisterResponse> register(RegisterRequest.Builder request) {
        return writeWithId(getRegisterMethod(), id -> request.setRequestId(id).build(), RegisterResponse::getHeader);
    }

    @Override
    public CompletableFuture<RegisterResponse> registerAs(RegisterRequest request) {
        // No caller waits for this deadline. If it passed during overload, a lease might be granted that is never
        // renewed.
        RegistryRpcs rpcs = caller.timeouts.isSlow(caller.nowNanos()) ? withDeadline(deadline.multipliedBy(3)) : this;
        return write(getRegisterMethod(), request, RegisterResponse::getHeader, rpcs.limits());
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
        var response = read(method, request, request.getRead(), DiscoverResponse::getHeader);
        if (request.getMinHealthy() == 0) {
            return response;
        }
        // A cluster with a node of an older release has no remotes, so failover would choose its own instances.
        return response.exceptionallyCompose(
                error -> FederationErrors.isOlderNode(GrpcExceptionMapper.asRegistryException(error))
                        ? discover(request.toBuilder().clearMinHealthy().build())
                        : response);
    }

    @Override
    public CompletableFuture<GetInstanceResponse> getInstance(GetInstanceRequest request) {
        return read(getGetInstanceMethod(), request, request.getRead(), GetInstanceResponse::getHeader);
    }

    public CompletableFuture<ListServicesResponse> listServices(ListServicesRequest request) {
        var method = request.getCluster().isEmpty() ? getListServicesMethod() : getListServicesInClusterMethod();
        return read(method, request, request.getRead(), ListServicesResponse::getHeader);
    }

    public CompletableFuture<ListNamespacesResponse> listNamespaces(ListNamespacesRequest request) {
        return read(getListNamespacesMethod(), request, request.getRead(), ListNamespacesResponse::getHeader);
    }

    /** Returns the status of the node at {@code address}, or of any node if it is null. */
    public CompletableFuture<StatusResponse> status(@Nullable String address) {
        UnaryCallSpec<StatusRequest, StatusResponse> call = RequestIdTimeSource.statusCall();
        return caller.call(address == null ? call : call.pinnedTo(address), limits());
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

    public CompletableFuture<ListMembersResponse> listMembers() {
        return read(
                getListMembersMethod(), ListMembersRequest.getDefaultInstance(), LOCAL, ListMembersResponse::getHeader);
    }

    /** Adds a cluster member. Idempotent. A single attempt may use the whole deadline. */
    public CompletableFuture<AddMemberResponse> addMember(AddMemberRequest request) {
        return changeCluster(
                getAddMemberMethod(), request, CallRetrySafety.REPEATABLE_WRITE, AddMemberResponse::getHeader);
    }

    /** Removes a cluster member. Not retried once it may have succeeded. A single attempt may use the whole deadline. */
    public CompletableFuture<RemoveMemberResponse> removeMember(RemoveMemberRequest request) {
        return changeCluster(
                getRemoveMemberMethod(), request, CallRetrySafety.SINGLE_WRITE, RemoveMemberResponse::getHeader);
    }

    /** Replaces a member's disk. Not retried once it may have succeeded, as the retry would be rejected. */
    public CompletableFuture<ReplaceMemberResponse> replaceMember(ReplaceMemberRequest request) {
        return changeCluster(
                getReplaceMemberMethod(), request, CallRetrySafety.SINGLE_WRITE, ReplaceMemberResponse::getHeader);
    }

    /** Creates the cluster unless it exists. Idempotent. */
    public CompletableFuture<BootstrapClusterResponse> bootstrapCluster() {
        return changeCluster(
                getBootstrapClusterMethod(),
                BootstrapClusterRequest.getDefaultInstance(),
                CallRetrySafety.REPEATABLE_WRITE,
                BootstrapClusterResponse::getHeader);
    }

    /** Finalizes an upgrade. Idempotent. */
    public CompletableFuture<FinalizeUpgradeResponse> finalizeUpgrade(FinalizeUpgradeRequest request) {
        return changeCluster(
                getFinalizeUpgradeMethod(),
                request,
                CallRetrySafety.REPEATABLE_WRITE,
                FinalizeUpgradeResponse::getHeader);
    }

    /** Transfers leadership. Has no request id, so it is not retried once it may have succeeded. */
    public CompletableFuture<TransferLeadershipResponse> transferLeadership(TransferLeadershipRequest request) {
        return changeCluster(
                getTransferLeadershipMethod(),
                request,
                CallRetrySafety.SINGLE_WRITE,
                TransferLeadershipResponse::getHeader);
    }

    public CompletableFuture<SetOverrideResponse> setOverride(SetOverrideRequest.Builder request) {
        return writeWithId(
                getSetOverrideMethod(), id -> request.setRequestId(id).build(), SetOverrideResponse::getHeader);
    }

    public CompletableFuture<ClearOverrideResponse> clearOverride(ClearOverrideRequest.Builder request) {
        return writeWithId(
                getClearOverrideMethod(), id -> request.setRequestId(id).build(), ClearOverrideResponse::getHeader);
    }

    public CompletableFuture<ListOverridesResponse> listOverrides(ListOverridesRequest request) {
        return read(getListOverridesMethod(), request, request.getRead(), ListOverridesResponse::getHeader);
    }

    public CompletableFuture<ImportInstanceResponse> importInstance(ImportInstanceRequest.Builder request) {
        var method = BackupImportServiceGrpc.getImportInstanceMethod();
        return request.getDryRun()
                ? linearizableRead(method, request.build(), ImportInstanceResponse::getHeader)
                : writeWithId(method, id -> request.setRequestId(id).build(), ImportInstanceResponse::getHeader);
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

    public CompletableFuture<SetQuotaResponse> setQuota(SetQuotaRequest.Builder request) {
        return writeWithId(
                QuotaServiceGrpc.getSetQuotaMethod(),
                id -> request.setRequestId(id).build(),
                SetQuotaResponse::getHeader);
    }

    public CompletableFuture<ListUsageResponse> listUsage(ListUsageRequest request) {
        return read(QuotaServiceGrpc.getListUsageMethod(), request, request.getRead(), ListUsageResponse::getHeader);
    }

    public CompletableFuture<SearchHistoryResponse> searchHistory(SearchHistoryRequest request) {
        return read(
                IncidentServiceGrpc.getSearchHistoryMethod(),
                request,
                request.getRead(),
                SearchHistoryResponse::getHeader);
    }

    public CompletableFuture<ListLossesResponse> listLosses(ListLossesRequest request) {
        return read(
                IncidentServiceGrpc.getListLossesMethod(), request, request.getRead(), ListLossesResponse::getHeader);
    }

    public CompletableFuture<ListHoldsResponse> listHolds(ListHoldsRequest request) {
        return read(IncidentServiceGrpc.getListHoldsMethod(), request, request.getRead(), ListHoldsResponse::getHeader);
    }

    public CompletableFuture<ExplainTrafficResponse> explainTraffic(ExplainTrafficRequest request) {
        return read(
                IncidentServiceGrpc.getExplainTrafficMethod(),
                request,
                request.getRead(),
                ExplainTrafficResponse::getHeader);
    }

    public CompletableFuture<ExtendHoldResponse> extendHold(ExtendHoldRequest.Builder request) {
        return writeWithId(
                IncidentServiceGrpc.getExtendHoldMethod(),
                id -> request.setRequestId(id).build(),
                ExtendHoldResponse::getHeader);
    }

    public CompletableFuture<ReleaseHoldResponse> releaseHold(ReleaseHoldRequest.Builder request) {
        return writeWithId(
                getReleaseHoldMethod(), id -> request.setRequestId(id).build(), ReleaseHoldResponse::getHeader);
    }

    public CompletableFuture<WhoAmIResponse> whoAmI() {
        return read(getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), LOCAL, WhoAmIResponse::getHeader);
    }

    public CompletableFuture<DescribeSignOnResponse> describeSignOn() {
        return read(
                getDescribeSignOnMethod(),
                DescribeSignOnRequest.getDefaultInstance(),
                LOCAL,
                DescribeSignOnResponse::getHeader);
    }

    /** Describes the node at {@code address}. If it runs a release that lacks the method, the response has only a header. */
    public CompletableFuture<DescribeSignOnResponse> describeSignOn(String address) {
        return readAt(
                        address,
                        getDescribeSignOnMethod(),
                        DescribeSignOnRequest.getDefaultInstance(),
                        DescribeSignOnResponse::getHeader)
                .exceptionallyCompose(failure ->
                        FederationErrors.isOlderNode(GrpcExceptionMapper.asRegistryException(failure))
                                ? readAt(
                                                address,
                                                getWhoAmIMethod(),
                                                WhoAmIRequest.getDefaultInstance(),
                                                WhoAmIResponse::getHeader)
                                        .thenApply(self -> DescribeSignOnResponse.newBuilder()
                                                .setHeader(self.getHeader())
                                                .build())
                                : CompletableFuture.failedFuture(failure));
    }

    public CompletableFuture<SetGrantResponse> setGrant(SetGrantRequest.Builder request) {
        return writeWithId(getSetGrantMethod(), id -> request.setRequestId(id).build(), SetGrantResponse::getHeader);
    }

    /** Revokes an access grant. Revoking the grant of a token invalidates the token. */
    public CompletableFuture<RevokeGrantResponse> revokeGrant(RevokeGrantRequest.Builder request) {
        return writeWithId(
                getRevokeGrantMethod(), id -> request.setRequestId(id).build(), RevokeGrantResponse::getHeader);
    }

    public CompletableFuture<ListGrantsResponse> listGrants(ListGrantsRequest request) {
        return read(getListGrantsMethod(), request, request.getRead(), ListGrantsResponse::getHeader);
    }

    public CompletableFuture<SetAccessModeResponse> setAccessMode(SetAccessModeRequest.Builder request) {
        return writeWithId(
                getSetAccessModeMethod(), id -> request.setRequestId(id).build(), SetAccessModeResponse::getHeader);
    }

    /** Lists the callers that lacked a permission at the node at "host:port". Each node tracks only its own callers. */
    public CompletableFuture<ListMissingRightsResponse> listMissingRights(String address) {
        var call = new UnaryCallSpec<>(
                getListMissingRightsMethod(),
                ListMissingRightsRequest.getDefaultInstance(),
                CallRetrySafety.READ,
                ListMissingRightsResponse::getHeader);
        return caller.call(call.upToDateIf(response -> false).pinnedTo(address), limits());
    }

    public CompletableFuture<ListConsumersResponse> listConsumers(ListConsumersRequest request) {
        var call = new UnaryCallSpec<>(
                DiagnosticsServiceGrpc.getListConsumersMethod(),
                request,
                CallRetrySafety.READ,
                ListConsumersResponse::getHeader);
        return caller.call(call.upToDateIf(response -> false), limits());
    }

    public CompletableFuture<GetDiagnosticsResponse> diagnostics(String address) {
        var call = new UnaryCallSpec<>(
                DiagnosticsServiceGrpc.getGetDiagnosticsMethod(),
                GetDiagnosticsRequest.getDefaultInstance(),
                CallRetrySafety.READ,
                GetDiagnosticsResponse::getHeader);
        return caller.call(call.upToDateIf(response -> false).pinnedTo(address), limits());
    }

    public CompletableFuture<ListHistoryResponse> listHistory(ListHistoryRequest request) {
        return read(getListHistoryMethod(), request, request.getRead(), ListHistoryResponse::getHeader);
    }

    /** Lists the remote clusters with the mirrors of the node at {@code address}, or of any node if it is null. */
    public CompletableFuture<ListRemotesResponse> listRemotes(@Nullable String address) {
        var call = new UnaryCallSpec<>(
                        getListRemotesMethod(),
                        ListRemotesRequest.getDefaultInstance(),
                        CallRetrySafety.READ,
                        ListRemotesResponse::getHeader)
                .upToDateIf(response -> false);
        return caller.call(address == null ? call : call.pinnedTo(address), limits());
    }

    /** Adds or replaces a remote cluster. A single attempt may use the whole deadline, because the node first contacts that cluster. */
    public CompletableFuture<SetRemoteResponse> setRemote(SetRemoteRequest.Builder request) {
        return writeWithId(
                getSetRemoteMethod(),
                id -> request.setRequestId(id).build(),
                SetRemoteResponse::getHeader,
                limits(deadline));
    }

    public CompletableFuture<RemoveRemoteResponse> removeRemote(RemoveRemoteRequest.Builder request) {
        return writeWithId(
                getRemoveRemoteMethod(),
                id -> request.setRequestId(id).build(),
                RemoveRemoteResponse::getHeader,
                limits(deadline));
    }

    public CompletableFuture<ResumeLocksResponse> resumeLocks(ResumeLocksRequest.Builder request) {
        return writeWithId(
                getResumeLocksMethod(),
                id -> request.setRequestId(id).build(),
                ResumeLocksResponse::getHeader,
                limits(deadline));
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
        boolean linearizable = read.getConsistency() == Consistency.CONSISTENCY_LINEARIZABLE
                || read.getConsistency() == Consistency.CONSISTENCY_UNSPECIFIED;
        UnaryCallSpec<Q, R> call = new UnaryCallSpec<>(method, request, CallRetrySafety.READ, header);
        return caller.call(call.upToDateIf(response -> linearizable), limits());
    }

    private <Q, R> CompletableFuture<R> readAt(
            String address, MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        UnaryCallSpec<Q, R> call = new UnaryCallSpec<>(method, request, CallRetrySafety.READ, header);
        return caller.call(call.upToDateIf(response -> false).pinnedTo(address), limits());
    }

    /** Sends a write that is safe to repeat, because it is idempotent or has a request id. */
    private <Q, R> CompletableFuture<R> write(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header, CallTimeLimits limits) {
        return caller.call(new UnaryCallSpec<>(method, request, CallRetrySafety.REPEATABLE_WRITE, header), limits);
    }

    /** Sends a write with a new request id, and releases the id when the call completes. */
    public <Q, R> CompletableFuture<R> writeWithId(
            MethodDescriptor<Q, R> method, Function<RequestId, Q> request, Function<R, ResponseHeader> header) {
        return writeWithId(method, request, header, limits());
    }

    private <Q, R> CompletableFuture<R> writeWithId(
            MethodDescriptor<Q, R> method,
            Function<RequestId, Q> request,
            Function<R, ResponseHeader> header,
            CallTimeLimits limits) {
        // The deadline includes fetching the registry time.
        return stamps.stamp(limits).thenCompose(stampMillis -> {
            RequestId id = ids.next(stampMillis);
            return write(method, request.apply(id), header, limits).whenComplete((response, error) -> ids.release(id));
        });
    }

    /** Sends a call whose attempts may each use the whole deadline, because an election takes longer than a write. */
    private <Q, R> CompletableFuture<R> changeCluster(
            MethodDescriptor<Q, R> method, Q request, CallRetrySafety kind, Function<R, ResponseHeader> header) {
        return caller.call(new UnaryCallSpec<>(method, request, kind, header), limits(deadline));
    }

    private CallTimeLimits limits() {
        return limits(attemptTimeout);
    }

    private CallTimeLimits limits(Duration attempt) {
        long now = caller.nowNanos();
        return new CallTimeLimits(now, now + deadline.toNanos(), attempt.toNanos());
    }
}
