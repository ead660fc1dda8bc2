package io.serviceregistry.client;

import static io.serviceregistry.client.internal.model.ClientResponseMapper.header;

import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.model.ClientAccessMapper;
import io.serviceregistry.client.internal.model.ClientConsumerMapper;
import io.serviceregistry.client.internal.model.ClientFederationMapper;
import io.serviceregistry.client.internal.model.ClientImportMapper;
import io.serviceregistry.client.internal.model.ClientIncidentMapper;
import io.serviceregistry.client.internal.model.ClientQuotaMapper;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.client.internal.model.ClientTrafficMapper;
import io.serviceregistry.client.internal.model.ClientWeightMapper;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.BootstrapClusterResponse;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.ExtendHoldRequest;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import io.serviceregistry.proto.v1.FinalizeUpgradeResponse;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The asynchronous variant of {@link RegistryClient}, obtained from {@link RegistryClient#async()}. Each method has the contract of its
 * blocking counterpart, but reports a {@link RegistryException} through the returned future.
 *
 * <p>No method blocks. Futures complete on client threads that are not used for lease renewals, so dependent actions may block without
 * affecting any registration. Cancelling a future does not cancel the request. All methods throw {@link IllegalStateException} if the
 * client is closed.
 *
 * <p>This class is thread-safe.
 */
public final class AsyncRegistryClient {

    private final ClientRuntime runtime;

    AsyncRegistryClient(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Registers an instance, replacing any existing registration with the same key. The caller must renew the lease. */
    public CompletableFuture<GrantedLease> register(InstanceSpec spec) {
        return register(spec, RegisterCondition.none());
    }

    /** Registers an instance if the condition is met. The caller must renew the lease. */
    public CompletableFuture<GrantedLease> register(InstanceSpec spec, RegisterCondition condition) {
        return router().call(
                        spec.key().namespace(), calls -> calls.register(ClientRequestMapper.register(spec, condition)))
                .thenApply(response -> {
                    runtime.renewals().onGranted(spec.key().namespace(), response.getLeaseId());
                    return ClientResponseMapper.grantedLease(response);
                });
    }

    /** Registers an instance of the Consul or Eureka API from a backup. */
    public CompletableFuture<AnswerHeader> importInstance(ProtocolInstance instance) {
        var request = ClientImportMapper.request(instance);
        return router().call(ClientImportMapper.namespace(instance), calls -> calls.importInstance(request))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Validates an import, and returns the stored instance that it would replace. */
    public CompletableFuture<Optional<ProtocolInstance>> previewImport(ProtocolInstance instance) {
        var request = ClientImportMapper.request(instance).setDryRun(true);
        return router().call(ClientImportMapper.namespace(instance), calls -> calls.importInstance(request))
                .thenApply(ClientImportMapper::findStored);
    }

    /** Renews up to 10,000 leases, and returns a separate result for each. */
    public CompletableFuture<Renewals> renew(Collection<Long> leaseIds) {
        runtime.requireOpen();
        return runtime.renewals().renew(List.copyOf(leaseIds));
    }

    /** Renews up to 10,000 leases in the home cluster of a namespace, even if they were granted to another client. */
    public CompletableFuture<Renewals> renew(String namespace, Collection<Long> leaseIds) {
        runtime.requireOpen();
        return runtime.renewals().renew(namespace, List.copyOf(leaseIds));
    }

    /** Updates the status, metadata, health checks or weight of a registered instance. */
    public CompletableFuture<UpdateAnswer> update(InstanceUpdate update) {
        return router().call(update.key().namespace(), calls -> calls.update(ClientRequestMapper.update(update)))
                .thenApply(ClientResponseMapper::update);
    }

    /** Reports the result of one health check of an instance. A lease id of 0 matches any lease. */
    public CompletableFuture<UpdateAnswer> reportCheck(
            InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        return router().call(
                        key.namespace(),
                        calls -> calls.reportCheck(ClientRequestMapper.reportCheck(key, leaseId, name, status, output)))
                .thenApply(answer -> new UpdateAnswer(header(answer.getHeader()), answer.getModifiedRevision()));
    }

    /** Deregisters an instance. A lease id of 0 matches any lease. */
    public CompletableFuture<AnswerHeader> deregister(InstanceKey key, long leaseId) {
        return router().call(key.namespace(), calls -> calls.deregister(ClientRequestMapper.deregister(key, leaseId)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Returns the instances of a service that match the query. */
    public CompletableFuture<ServiceInstances> discover(ServiceQuery query) {
        return new ClusterDiscovery(runtime, ClusterChoice.DEFAULT)
                .discoverAsync(query)
                .thenApply(ClusterResult::value);
    }

    /** Returns one instance, regardless of its status. */
    public CompletableFuture<InstanceAnswer> getInstance(InstanceKey key, ReadOptions read) {
        return router().call(key.namespace(), calls -> calls.getInstance(ClientRequestMapper.getInstance(key, read)))
                .thenApply(ClientResponseMapper::instance);
    }

    /** Returns one page of the services in a namespace, sorted by name. */
    public CompletableFuture<ServicePage> listServices(ServicesQuery query) {
        return new ClusterDiscovery(runtime, ClusterChoice.DEFAULT)
                .listServicesAsync(query)
                .thenApply(ClusterResult::value);
    }

    /** Returns one page of the namespaces that have at least one instance, sorted by name. */
    public CompletableFuture<NamespacePage> listNamespaces(NamespacesQuery query) {
        return calls().listNamespaces(ClientRequestMapper.listNamespaces(query))
                .thenApply(ClientResponseMapper::namespaces);
    }

    /** Returns the status of any reachable registry node. */
    public CompletableFuture<NodeStatus> status() {
        return calls().status(null).thenApply(ClientResponseMapper::status);
    }

    /** Returns the status of the registry node at the given "host:port" address. */
    public CompletableFuture<NodeStatus> status(String address) {
        return calls().status(address).thenApply(ClientResponseMapper::status);
    }

    /** Returns the members of the registry cluster. */
    public CompletableFuture<Members> listMembers() {
        return calls().listMembers().thenApply(ClientResponseMapper::members);
    }

    /** Returns the result of {@link #status(String)} with further details. */
    public CompletableFuture<NodeDetails<NodeStatus>> statusDetails(String address) {
        return calls().status(address)
                .thenApply(status -> new NodeDetails<>(ClientResponseMapper.status(status), status));
    }

    /** Returns the members of the registry cluster with further details, sorted by node id. */
    public CompletableFuture<List<NodeDetails<Member>>> listMemberDetails() {
        return calls().listMembers()
                .thenApply(response -> response.getMembersList().stream()
                        .map(member -> new NodeDetails<>(ClientResponseMapper.member(member), member.getStatus()))
                        .toList());
    }

    /** Sets or replaces the status override of an instance, a service or a zone. */
    public CompletableFuture<AnswerHeader> setOverride(OverrideRequest override) {
        return router().call(
                        override.scope().namespace(),
                        calls -> calls.setOverride(ClientRequestMapper.setOverride(override)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Sets or replaces a status override, and returns the number of registered instances in its scope. */
    public CompletableFuture<OverrideAnswer> overrideStatus(OverrideRequest override) {
        return router().call(
                        override.scope().namespace(),
                        calls -> calls.setOverride(ClientRequestMapper.setOverride(override)))
                .thenApply(ClientResponseMapper::override);
    }

    /** Removes the status override of an instance. */
    public CompletableFuture<AnswerHeader> clearOverride(InstanceKey key) {
        return clearOverride(OverrideScope.instance(key));
    }

    /** Removes the status override of an instance, a service or a zone. */
    public CompletableFuture<AnswerHeader> clearOverride(OverrideScope scope) {
        return router().call(scope.namespace(), calls -> calls.clearOverride(ClientRequestMapper.clearOverride(scope)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Returns one page of the active status overrides. */
    public CompletableFuture<OverridePage> listOverrides(OverridesQuery query) {
        var request = ClientRequestMapper.listOverrides(query);
        return callIn(query.namespace(), calls -> calls.listOverrides(request))
                .thenApply(ClientResponseMapper::overrides);
    }

    /** Sets or replaces a weight override. */
    public CompletableFuture<AnswerHeader> setWeightOverride(WeightOverrideRequest override) {
        return router().call(
                        override.scope().namespace(),
                        calls -> calls.setWeightOverride(ClientWeightMapper.set(override)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Removes the weight override with exactly this scope. */
    public CompletableFuture<AnswerHeader> clearWeightOverride(WeightScope scope) {
        return router().call(scope.namespace(), calls -> calls.clearWeightOverride(ClientWeightMapper.clear(scope)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Returns one page of the active weight overrides. */
    public CompletableFuture<WeightOverridePage> listWeightOverrides(OverridesQuery query) {
        var request = ClientWeightMapper.list(query);
        return callIn(query.namespace(), calls -> calls.listWeightOverrides(request))
                .thenApply(ClientWeightMapper::page);
    }

    /** Sets or replaces the status override of a selection of instances, and returns its effect. */
    public CompletableFuture<DrainEffect> drain(Drain drain) {
        return drain(drain, false).thenApply(ClientTrafficMapper::drainEffect);
    }

    /** Returns the effect that {@link #drain(Drain)} would have, and changes nothing. */
    public CompletableFuture<DrainEffect> previewDrain(Drain drain) {
        return drain(drain, true).thenApply(ClientTrafficMapper::drainEffect);
    }

    /** Like {@link #previewDrain}, and also returns the share of the calls of each group before and after. */
    public CompletableFuture<TrafficPreview<DrainEffect>> previewTraffic(Drain drain) {
        return drain(drain, true).thenApply(ClientTrafficMapper::drainPreview);
    }

    /** Removes the status override of exactly this selection. */
    public CompletableFuture<AnswerHeader> undrain(InstanceSelection selection) {
        return selection
                .findScope()
                .map(this::clearOverride)
                .orElseGet(() -> callIn(
                                ClientTrafficMapper.namespace(selection),
                                calls -> calls.undrain(ClientTrafficMapper.undrain(selection)))
                        .thenApply(response -> header(response.getHeader())));
    }

    /** Returns one page of all status overrides. {@link #listOverrides} has only those of an instance, a service or a zone. */
    public CompletableFuture<DrainPage> listDrains(OverridesQuery query) {
        return callIn(query.namespace(), calls -> calls.listOverrides(ClientRequestMapper.listOverrides(query)))
                .thenApply(ClientTrafficMapper::drains);
    }

    /** Sets or edits a weight override, and returns its effect. {@link #clearWeightOverride} removes it. Needs feature level 12. */
    public CompletableFuture<ShiftEffect> shiftTraffic(TrafficShift shift) {
        return shiftTraffic(shift, false).thenApply(ClientTrafficMapper::shiftEffect);
    }

    /** Returns the effect that {@link #shiftTraffic(TrafficShift)} would have, and changes nothing. */
    public CompletableFuture<ShiftEffect> previewTrafficShift(TrafficShift shift) {
        return shiftTraffic(shift, true).thenApply(ClientTrafficMapper::shiftEffect);
    }

    /** Like {@link #previewTrafficShift}, and also returns the share of the calls of each group before and after. */
    public CompletableFuture<TrafficPreview<ShiftEffect>> previewTraffic(TrafficShift shift) {
        return shiftTraffic(shift, true).thenApply(ClientTrafficMapper::shiftPreview);
    }

    /** Returns one page of the weight overrides, with their shares. */
    public CompletableFuture<TrafficShiftPage> listTrafficShifts(OverridesQuery query) {
        return callIn(query.namespace(), calls -> calls.listWeightOverrides(ClientWeightMapper.list(query)))
                .thenApply(ClientTrafficMapper::shifts);
    }

    /** Replaces the quota of a namespace; see {@link RegistryClient#setQuota}. */
    public CompletableFuture<AnswerHeader> setQuota(String namespace, long maxInstances, long maxSizeBytes) {
        return calls().setQuota(ClientQuotaMapper.set(namespace, maxInstances, maxSizeBytes))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Returns the size of the cluster's data, and one page of the usage and the quotas of its namespaces. */
    public CompletableFuture<UsagePage> listUsage(NamespacesQuery query) {
        return calls().listUsage(ClientQuotaMapper.list(query)).thenApply(ClientQuotaMapper::page);
    }

    /** Returns one page of the changes that match a search, with the zones and endpoints of their instances. */
    public CompletableFuture<HistorySearchPage> searchHistory(HistorySearch search) {
        HistoryQuery query = search.query();
        if (ClientIncidentMapper.isServiceHistory(search)) {
            return callIn(query.namespace(), calls -> calls.listHistory(ClientAccessMapper.listHistory(query)))
                    .thenApply(response -> ClientIncidentMapper.matches(query, response));
        }
        return callIn(query.namespace(), calls -> calls.searchHistory(ClientIncidentMapper.searchHistory(search)))
                .thenApply(ClientIncidentMapper::matches);
    }

    /** Returns one page of the recently lost instances, and the mass expiries. */
    public CompletableFuture<LossPage> listLosses(IncidentQuery query) {
        return callIn(query.namespace(), calls -> calls.listLosses(ClientIncidentMapper.listLosses(query)))
                .thenApply(ClientIncidentMapper::losses);
    }

    /** Explains why instances of a service get no calls; see {@link RegistryClient#explainTraffic(ServiceQuery)}. */
    public CompletableFuture<TrafficExplanation> explainTraffic(ServiceQuery query) {
        return explain(query, "");
    }

    /** Explains why an instance gets no calls; see {@link RegistryClient#explainTraffic(InstanceKey, ReadOptions)}. */
    public CompletableFuture<TrafficExplanation> explainTraffic(InstanceKey key, ReadOptions read) {
        return explain(
                ServiceQuery.of(key.service()).inNamespace(key.namespace()).withRead(read), key.instanceId());
    }

    /** Returns one page of the services in self-preservation. */
    public CompletableFuture<HoldPage> listHolds(IncidentQuery query) {
        return callIn(query.namespace(), calls -> calls.listHolds(ClientIncidentMapper.listHolds(query)))
                .thenApply(ClientIncidentMapper::holds);
    }

    /** Raises the time limit of a service's self-preservation; see {@link RegistryClient#extendHold}. */
    public CompletableFuture<AnswerHeader> extendHold(String namespace, String service, Duration minRemaining) {
        var request = ExtendHoldRequest.newBuilder()
                .setNamespace(namespace)
                .setService(service)
                .setMinRemainingMillis(minRemaining.toMillis());
        return router().call(namespace, calls -> calls.extendHold(request))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Ends self-preservation for a service, so that its expired instances no longer count as healthy. */
    public CompletableFuture<AnswerHeader> releaseHold(String namespace, String service) {
        var request = ReleaseHoldRequest.newBuilder().setNamespace(namespace).setService(service);
        return router().call(namespace, calls -> calls.releaseHold(request))
                .thenApply(response -> header(response.getHeader()));
    }

    /**
     * Adds a node to the cluster. The future completes when the node has caught up and is a voter. If the call times out, the node may
     * still be added, and it is safe to retry.
     */
    public CompletableFuture<AnswerHeader> addMember(NewMember member) {
        AddMemberRequest request = AddMemberRequest.newBuilder()
                .setNodeId(member.nodeId())
                .setGrpcAddress(member.grpcAddress())
                .setPeerAddress(member.peerAddress())
                .setRaftAddress(member.raftAddress())
                .setHttpAddress(member.httpAddress())
                .build();
        return calls().addMember(request).thenApply(response -> header(response.getHeader()));
    }

    /**
     * Permanently removes a member from the cluster. If that member is the leader, it first transfers leadership and rejects the attempt
     * with {@link ErrorReason#NO_LEADER}, which is safe to retry.
     */
    public CompletableFuture<AnswerHeader> removeMember(String nodeId) {
        var request = RemoveMemberRequest.newBuilder().setNodeId(nodeId).build();
        return calls().removeMember(request).thenApply(response -> header(response.getHeader()));
    }

    /** Replaces the lost disk of a member; see {@link RegistryClient#replaceMember}. */
    public CompletableFuture<AnswerHeader> replaceMember(String nodeId) {
        var request = ReplaceMemberRequest.newBuilder().setNodeId(nodeId).build();
        return calls().replaceMember(request).thenApply(response -> header(response.getHeader()));
    }

    /** Creates the cluster; see {@link RegistryClient#bootstrapCluster}. */
    public CompletableFuture<Boolean> bootstrapCluster() {
        return calls().bootstrapCluster().thenApply(BootstrapClusterResponse::getCreated);
    }

    /** Finalizes an upgrade; see {@link RegistryClient#finalizeUpgrade}. */
    public CompletableFuture<Integer> finalizeUpgrade() {
        return calls().finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance())
                .thenApply(FinalizeUpgradeResponse::getFeatureLevel);
    }

    /** Transfers Raft leadership to the given node, or to any other node if {@code nodeId} is empty. */
    public CompletableFuture<AnswerHeader> transferLeadership(String nodeId) {
        var request = TransferLeadershipRequest.newBuilder().setNodeId(nodeId).build();
        return calls().transferLeadership(request).thenApply(response -> header(response.getHeader()));
    }

    /** Returns the authenticated identity of this client and its permissions. */
    public CompletableFuture<Identity> whoAmI() {
        return calls().whoAmI().thenApply(ClientAccessMapper::identity);
    }

    /** Returns the identity provider at which people sign in. Needs no credentials, but a node of release 1.3.0 or later. */
    public CompletableFuture<SignOnSettings> describeSignOn() {
        return calls().describeSignOn().thenApply(ClientAccessMapper::signOn);
    }

    /** Like {@link #describeSignOn()}, for the node at {@code address}. A node before release 1.3.0 reports its ids, but no provider. */
    public CompletableFuture<SignOnSettings> describeSignOn(String address) {
        return calls().describeSignOn(address).thenApply(ClientAccessMapper::signOn);
    }

    /** Creates or replaces the grant that defines the permissions of one principal. */
    public CompletableFuture<AnswerHeader> setGrant(GrantRequest grant) {
        return calls().setGrant(ClientAccessMapper.setGrant(grant)).thenApply(response -> header(response.getHeader()));
    }

    /** Revokes the grant of a principal. Revoking the grant of a token also invalidates the token. */
    public CompletableFuture<AnswerHeader> revokeGrant(String who) {
        return calls().revokeGrant(RevokeGrantRequest.newBuilder().setWho(who))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Returns one page of the permission grants. An empty page token requests the first page. */
    public CompletableFuture<GrantPage> listGrants(String pageToken, ReadOptions read) {
        return calls().listGrants(ClientAccessMapper.listGrants(pageToken, read))
                .thenApply(ClientAccessMapper::grants);
    }

    /** Enables or disables the enforcement of access control for the cluster. */
    public CompletableFuture<AnswerHeader> setAccessMode(AccessMode mode) {
        return calls().setAccessMode(ClientAccessMapper.setAccessMode(mode))
                .thenApply(response -> header(response.getHeader()));
    }

    /**
     * Returns the recent callers that lacked a permission at the node with the given "host:port" address. Each node tracks only its own
     * callers.
     */
    public CompletableFuture<MissingRights> listMissingRights(String address) {
        return calls().listMissingRights(address).thenApply(ClientAccessMapper::missingRights);
    }

    /** Returns the diagnostic reports of the node at "host:port". Needs no quorum, and requires {@link Verb#OPERATE} on everything. */
    public CompletableFuture<NodeDiagnostics> diagnostics(String address) {
        return calls().diagnostics(address)
                .thenApply(response -> new NodeDiagnostics(
                        ClientResponseMapper.header(response.getHeader()), response.getReportsMap()));
    }

    /** Returns one page of the clients that watch a service or have recently read it in this cluster. Needs no quorum. */
    public CompletableFuture<ConsumerPage> listConsumers(ConsumersQuery query) {
        return calls().listConsumers(ClientConsumerMapper.request(query)).thenApply(ClientConsumerMapper::page);
    }

    /** Returns one page of the change history of a service: who changed its instances, and why. */
    public CompletableFuture<HistoryPage> listHistory(HistoryQuery query) {
        return router().call(query.namespace(), calls -> calls.listHistory(ClientAccessMapper.listHistory(query)))
                .thenApply(ClientAccessMapper::history);
    }

    /** Returns the remote clusters, with the mirrors of any reachable node. */
    public CompletableFuture<RemoteLinks> listRemotes() {
        return calls().listRemotes(null).thenApply(ClientFederationMapper::remotes);
    }

    /** Returns the remote clusters, with the mirrors of the node at the given "host:port" address. */
    public CompletableFuture<RemoteLinks> listRemotes(String address) {
        return calls().listRemotes(address).thenApply(ClientFederationMapper::remotes);
    }

    /** Adds or replaces a remote cluster; see {@link RegistryClient#setRemote}. */
    public CompletableFuture<AnswerHeader> setRemote(RemoteLink link, boolean check) {
        return calls().setRemote(ClientFederationMapper.setRemote(link, check))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Removes a remote cluster and its mirrors. */
    public CompletableFuture<AnswerHeader> removeRemote(String name) {
        return removeRemote(name, true);
    }

    /** Removes a remote cluster and its mirrors; see {@link RegistryClient#removeRemote(String, boolean)}. */
    public CompletableFuture<AnswerHeader> removeRemote(String name, boolean check) {
        return calls().removeRemote(
                        RemoveRemoteRequest.newBuilder().setName(name).setSkipCheck(!check))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Lets a restored cluster grant locks early; see {@link RegistryClient#resumeLocks}. */
    public CompletableFuture<AnswerHeader> resumeLocks(boolean skipWait, boolean skipRemotes, String reclaimNamespace) {
        return calls().resumeLocks(ResumeLocksRequest.newBuilder()
                        .setSkipWait(skipWait)
                        .setSkipRemotes(skipRemotes)
                        .setReclaimNamespace(reclaimNamespace))
                .thenApply(response -> header(response.getHeader()));
    }

    private RegistryRpcs calls() {
        runtime.requireOpen();
        return runtime.calls();
    }

    private HomeRouter router() {
        runtime.requireOpen();
        return runtime.router();
    }

    /** Calls the home of a namespace, or the local cluster if the name is empty, which stands for all namespaces. */
    private <R> CompletableFuture<R> callIn(String namespace, Function<RegistryRpcs, CompletableFuture<R>> call) {
        return namespace.isEmpty() ? call.apply(calls()) : router().call(namespace, call);
    }

    private CompletableFuture<TrafficExplanation> explain(ServiceQuery query, String instanceId) {
        var request = ClientIncidentMapper.explainTraffic(query, instanceId);
        return router().call(query.namespace(), calls -> calls.explainTraffic(request))
                .thenApply(ClientIncidentMapper::explanation);
    }

    private CompletableFuture<DrainResponse> drain(Drain drain, boolean dryRun) {
        return callIn(
                ClientTrafficMapper.namespace(drain.selection()),
                calls -> calls.drain(ClientTrafficMapper.drain(drain).setDryRun(dryRun)));
    }

    private CompletableFuture<ShiftTrafficResponse> shiftTraffic(TrafficShift shift, boolean dryRun) {
        return router().call(
                        shift.scope().namespace(),
                        calls -> calls.shiftTraffic(
                                ClientTrafficMapper.shift(shift).setDryRun(dryRun)));
    }
}
