package io.serviceregistry.client;

import static io.serviceregistry.client.internal.model.ClientResponseMapper.header;

import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.model.ClientConsumerMapper;
import io.serviceregistry.client.internal.model.ClientFederationMapper;
import io.serviceregistry.client.internal.model.ClientIncidentMapper;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.client.internal.model.ClientTrafficMapper;
import io.serviceregistry.client.internal.model.ClientWeightMapper;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.proto.v1.DrainResponse;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.ShiftTrafficResponse;
import java.util.Collection;
import java.util.List;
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
        InstanceSpec resolved = runtime.namespace().resolve(spec);
        return router().call(
                        resolved.key().namespace(),
                        calls -> calls.register(ClientRequestMapper.register(resolved, condition)))
                .thenApply(response -> {
                    runtime.renewals().onGranted(resolved.key().namespace(), response.getLeaseId());
                    return ClientResponseMapper.grantedLease(response);
                });
    }

    /** Renews up to 10,000 leases, and returns a separate result for each. */
    public CompletableFuture<Renewals> renew(Collection<Long> leaseIds) {
        runtime.requireOpen();
        return runtime.renewals().renew(List.copyOf(leaseIds));
    }

    /** Renews up to 10,000 leases in the home cluster of a namespace, even if they were granted to another client. */
    public CompletableFuture<Renewals> renew(String namespace, Collection<Long> leaseIds) {
        runtime.requireOpen();
        return runtime.renewals().renew(resolve(namespace), List.copyOf(leaseIds));
    }

    /** Updates the status, metadata, health checks or weight of a registered instance. */
    public CompletableFuture<UpdateAnswer> update(InstanceUpdate update) {
        InstanceKey key = runtime.namespace().resolve(update.key());
        return router().call(
                        key.namespace(),
                        calls -> calls.update(ClientRequestMapper.update(update).setKey(ClientRequestMapper.key(key))))
                .thenApply(ClientResponseMapper::update);
    }

    /** Reports the result of one health check of an instance. A lease id of 0 matches any lease. */
    public CompletableFuture<UpdateAnswer> reportCheck(
            InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        InstanceKey resolved = runtime.namespace().resolve(key);
        return router().call(
                        resolved.namespace(),
                        calls -> calls.reportCheck(
                                ClientRequestMapper.reportCheck(resolved, leaseId, name, status, output)))
                .thenApply(answer -> new UpdateAnswer(header(answer.getHeader()), answer.getModifiedRevision()));
    }

    /** Deregisters an instance. A lease id of 0 matches any lease. */
    public CompletableFuture<AnswerHeader> deregister(InstanceKey key, long leaseId) {
        InstanceKey resolved = runtime.namespace().resolve(key);
        return router().call(
                        resolved.namespace(),
                        calls -> calls.deregister(ClientRequestMapper.deregister(resolved, leaseId)))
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
        InstanceKey resolved = runtime.namespace().resolve(key);
        return router().call(
                        resolved.namespace(),
                        calls -> calls.getInstance(ClientRequestMapper.getInstance(resolved, read)))
                .thenApply(ClientResponseMapper::instance);
    }

    /** Returns one page of the services in a namespace, sorted by name. */
    public CompletableFuture<ServicePage> listServices(ServicesQuery query) {
        return new ClusterDiscovery(runtime, ClusterChoice.DEFAULT)
                .listServicesAsync(query)
                .thenApply(ClusterResult::value);
    }

    /** Sets or replaces a weight override. */
    public CompletableFuture<AnswerHeader> setWeightOverride(WeightOverrideRequest override) {
        String namespace = resolve(override.scope().namespace());
        return router().call(
                        namespace,
                        calls -> calls.setWeightOverride(
                                ClientWeightMapper.set(override).setNamespace(namespace)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Removes the weight override with exactly this scope. */
    public CompletableFuture<AnswerHeader> clearWeightOverride(WeightScope scope) {
        String namespace = resolve(scope.namespace());
        return router().call(
                        namespace,
                        calls -> calls.clearWeightOverride(
                                ClientWeightMapper.clear(scope).setNamespace(namespace)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Sets or replaces the status override of a selection of instances, and returns its effect. */
    public CompletableFuture<DrainEffect> drain(Drain drain) {
        return drain(drain, false).thenApply(ClientTrafficMapper::drainEffect);
    }

    /** Returns the effect that {@link #drain} would have, with each group's share of the calls before and after. Changes nothing. */
    public CompletableFuture<TrafficPreview<DrainEffect>> previewTraffic(Drain drain) {
        return drain(drain, true).thenApply(ClientTrafficMapper::drainPreview);
    }

    /** Removes the status override of exactly this selection. */
    public CompletableFuture<AnswerHeader> undrain(InstanceSelection selection) {
        String namespace = ServiceName.emptyIfAll(resolve(selection.namespace()));
        return callIn(namespace, calls -> calls.undrain(ClientTrafficMapper.undrain(selection, namespace)))
                .thenApply(response -> header(response.getHeader()));
    }

    /** Sets or edits a weight override, and returns its effect. {@link #clearWeightOverride} removes it. */
    public CompletableFuture<ShiftEffect> shiftTraffic(TrafficShift shift) {
        return shiftTraffic(shift, false).thenApply(ClientTrafficMapper::shiftEffect);
    }

    /** Returns the effect that {@link #shiftTraffic} would have, with each group's share of the calls before and after. Changes nothing. */
    public CompletableFuture<TrafficPreview<ShiftEffect>> previewTraffic(TrafficShift shift) {
        return shiftTraffic(shift, true).thenApply(ClientTrafficMapper::shiftPreview);
    }

    /** Returns one page of the weight overrides, with their shares. */
    public CompletableFuture<TrafficShiftPage> listTrafficShifts(OverridesQuery query) {
        return callIn(query.namespace(), calls -> calls.listWeightOverrides(ClientWeightMapper.list(query)))
                .thenApply(ClientTrafficMapper::shifts);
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

    /** Returns one page of the clients that watch a service or have recently read it in this cluster. Needs no quorum. */
    public CompletableFuture<ConsumerPage> listConsumers(ConsumersQuery query) {
        ConsumersQuery resolved = query.withNamespace(resolve(query.namespace()));
        return calls().listConsumers(ClientConsumerMapper.request(resolved)).thenApply(ClientConsumerMapper::page);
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

    private String resolve(String namespace) {
        return runtime.namespace().resolve(namespace);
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
        ServiceQuery resolved = query.inNamespace(resolve(query.namespace()));
        var request = ClientIncidentMapper.explainTraffic(resolved, instanceId);
        return router().call(resolved.namespace(), calls -> calls.explainTraffic(request))
                .thenApply(ClientIncidentMapper::explanation);
    }

    private CompletableFuture<DrainResponse> drain(Drain drain, boolean dryRun) {
        String namespace = ServiceName.emptyIfAll(resolve(drain.selection().namespace()));
        return callIn(
                namespace,
                calls -> calls.drain(ClientTrafficMapper.drain(drain, namespace).setDryRun(dryRun)));
    }

    private CompletableFuture<ShiftTrafficResponse> shiftTraffic(TrafficShift shift, boolean dryRun) {
        String namespace = resolve(shift.scope().namespace());
        return router().call(
                        namespace,
                        calls -> calls.shiftTraffic(ClientTrafficMapper.shift(shift)
                                .setNamespace(namespace)
                                .setDryRun(dryRun)));
    }
}
