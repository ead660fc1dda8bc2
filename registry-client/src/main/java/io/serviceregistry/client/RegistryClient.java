package io.serviceregistry.client;

import static io.serviceregistry.client.internal.call.BlockingCalls.join;

import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.ConsumerInterceptor;
import io.serviceregistry.client.internal.DependencyCheck;
import io.serviceregistry.client.internal.backup.BackupFileVerifier;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.kv.RemoteKeyValueStore;
import io.serviceregistry.client.internal.lock.RemoteLockClient;
import io.serviceregistry.client.internal.route.ClientCredentials;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
import io.serviceregistry.client.kv.KeyStoreDescription;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.internal.ConsumerHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of the service registry, which registers instances, discovers services and administers the cluster.
 *
 * <pre>{@code
 * try (RegistryClient client = RegistryClient.builder()
 *         .addresses("registry-1:7400", "registry-2:7400", "registry-3:7400")
 *         .build()) {
 *     Registration registration = client.keepRegistered(
 *             InstanceSpec.of("payments", "payments-7", "http://10.0.0.7:8080"));
 *     registration.awaitRegistered(Duration.ofSeconds(30));
 *     List<Instance> peers = client.discover(ServiceQuery.of("ledger")).instances();
 * }
 * }</pre>
 *
 * <p><b>Retries.</b> A call is retried on other nodes until one responds or the call deadline passes. All attempts of a write carry the
 * same request id, so the registry applies it at most once. Writes without an id, such as membership changes, are retried only if safe.
 *
 * <p><b>Errors.</b> Besides the exceptions listed for each method, any call may throw {@link UnavailableException} if it was not applied in
 * time or {@link AccessRefusedException} if access is denied, and any write may throw {@link IndeterminateException} if its outcome is
 * unknown. All of them extend {@link RegistryException}. Calls on a closed client throw {@link IllegalStateException}.
 *
 * <p><b>Homes.</b> If the home of a namespace is another cluster, the client sends all calls for that namespace there, with the same TLS
 * settings and token unless the builder has others for that cluster. A client without TLS settings does not send its default token to a
 * home that uses TLS. Calls without a namespace go to the configured cluster.
 *
 * <p><b>Threads.</b> This class is thread-safe. One client per process is enough, and all its registrations share its connections. Calls
 * block; {@link #async()} offers them with futures. If a waiting thread is interrupted, the method throws a {@link RegistryException} and
 * preserves the interrupt status, but the request is not cancelled.
 */
public final class RegistryClient implements AutoCloseable {

    private final ClientRuntime runtime;
    private final AsyncRegistryClient async;

    private RegistryClient(ClientConfig config, ClientCredentials credentials, ConsumerInterceptor consumer) {
        this.runtime = new ClientRuntime(config, credentials, consumer);
        this.async = new AsyncRegistryClient(runtime);
    }

    /** Returns a new client builder. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the asynchronous API of this client, whose methods return futures. */
    public AsyncRegistryClient async() {
        return async;
    }

    /** Returns the lookups, watches and views that read a remote cluster, or fail over to one. */
    public ClusterDiscovery discovery(ClusterChoice cluster) {
        return new ClusterDiscovery(runtime, cluster);
    }

    /** Returns the locks, leader elections and sessions of the default namespace. */
    public LockClient locks() {
        return locks(InstanceKey.DEFAULT_NAMESPACE);
    }

    /** Returns the locks, leader elections and sessions of a namespace. */
    public LockClient locks(String namespace) {
        return new RemoteLockClient(runtime.coordination(), namespace);
    }

    /** Returns the key-value store of the default namespace. */
    public KeyValueStore kv() {
        return kv(InstanceKey.DEFAULT_NAMESPACE);
    }

    /** Returns the key-value store of a namespace. */
    public KeyValueStore kv(String namespace) {
        return new RemoteKeyValueStore(runtime.coordination(), namespace);
    }

    /**
     * Describes the key-value store of the cluster to which this client connects. Needs {@code kv-read} on at least one key.
     *
     * @throws FeatureLevelTooLowException if the node is too old
     */
    public KeyStoreDescription describeKeyStore() {
        runtime.requireOpen();
        return RemoteKeyValueStore.describe(runtime.calls());
    }

    /** Returns the name of this client, as used in logs, thread names and metrics. */
    public String name() {
        return runtime.config().name();
    }

    /** Returns the random id of this client, which is part of its request ids in the configured cluster. */
    public String clientId() {
        return runtime.clientId();
    }

    /** Returns the client address of the last known leader, or empty if no leader is known. */
    public Optional<String> leaderAddress() {
        return runtime.leader();
    }

    /**
     * Registers an instance and renews its lease in the background, through outages of any length, until the registration is closed or
     * fenced. Returns immediately; use {@link Registration#awaitRegistered} to wait. An orderly JVM exit, such as on SIGTERM, closes the
     * registration.
     */
    public Registration keepRegistered(InstanceSpec spec) {
        return keepRegistered(spec, RegistrationOptions.DEFAULT);
    }

    /** Registers an instance and keeps it registered like {@link #keepRegistered(InstanceSpec)}, with the given options. */
    public Registration keepRegistered(InstanceSpec spec, RegistrationOptions options) {
        return new Registration(
                runtime.keepRegistered(spec, options), runtime.config().closeTimeout());
    }

    /**
     * Registers an instance, replacing any existing registration with the same key. The caller must {@linkplain #renew renew} the lease;
     * {@link #keepRegistered} does so automatically.
     *
     * @throws InvalidFieldException if the spec is invalid
     * @throws LimitExceededException if the registry, the namespace or the service has reached its limit of instances or bytes
     */
    public GrantedLease register(InstanceSpec spec) {
        return register(spec, RegisterCondition.none());
    }

    /**
     * Registers an instance like {@link #register(InstanceSpec)}, but only if the condition is met.
     *
     * @throws InstanceExistsException if the instance had to be absent but exists
     * @throws LeaseReplacedException if the instance has been granted a newer lease than the one in the condition
     */
    public GrantedLease register(InstanceSpec spec, RegisterCondition condition) {
        return join(async.register(spec, condition), true);
    }

    /**
     * Renews up to 10,000 leases, and returns a separate result for each. A lease that a home cluster has granted to this client is renewed
     * there, and the header is then that of the first lease's cluster.
     */
    public Renewals renew(Collection<Long> leaseIds) {
        return join(async.renew(leaseIds), true);
    }

    /** Renews up to 10,000 leases in the home cluster of a namespace, even if they were granted to another client. */
    public Renewals renew(String namespace, Collection<Long> leaseIds) {
        return join(async.renew(namespace, leaseIds), true);
    }

    /**
     * Updates the status, metadata, health checks or weight of a registered instance.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     * @throws LeaseReplacedException if a newer registration has replaced the given lease
     * @throws LeaseUnknownException if the lease was never granted or its instance was removed
     * @throws RevisionMismatchException if the instance does not have the expected revision
     */
    public UpdateAnswer update(InstanceUpdate update) {
        return join(async.update(update), true);
    }

    /**
     * Reports the result of one health check and leaves the others unchanged. The instance and the lease are verified as in
     * {@link #update}.
     *
     * @param leaseId the caller's lease, or 0 to match any lease
     * @throws CheckNotFoundException if the instance has no health check with this name
     */
    public UpdateAnswer reportCheck(InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        return join(async.reportCheck(key, leaseId, name, status, output), true);
    }

    /**
     * Deregisters an instance if {@code leaseId} is its current lease.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     * @throws LeaseReplacedException if a newer registration has replaced the lease
     * @throws LeaseUnknownException if the lease was never granted or its instance was removed
     */
    public AnswerHeader deregister(InstanceKey key, long leaseId) {
        return join(async.deregister(key, leaseId), true);
    }

    /**
     * Deregisters an instance regardless of which client holds its lease.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public AnswerHeader deregister(InstanceKey key) {
        return deregister(key, 0);
    }

    /** Starts to watch the instances that match the query, and returns immediately. The watch reconnects until it is closed. */
    public InstanceWatch watch(WatchQuery query) {
        return watch(query, new WatchListener() {});
    }

    /** Starts a watch like {@link #watch(WatchQuery)}, and notifies the listener of every change. */
    public InstanceWatch watch(WatchQuery query, WatchListener listener) {
        return discovery(ClusterChoice.DEFAULT).watch(query, listener);
    }

    /**
     * Opens a continuously updated local view of a service, which reconnects until it is closed. Does not wait for the registry, but first
     * reads the cache file if the query has a cache directory.
     */
    public ServiceView view(ViewQuery query) {
        return discovery(ClusterChoice.DEFAULT).view(query);
    }

    /**
     * Returns the instances of a service that match the query. An unknown service is not an error: the result is empty, and
     * {@link ServiceInstances#whyEmpty} gives the reason.
     */
    public ServiceInstances discover(ServiceQuery query) {
        return join(async.discover(query), false);
    }

    /**
     * Returns a lazy stream of the matching instances, sorted by id and starting at the query's page token. Pages have 1,000 instances
     * unless the query has a limit. They may reflect different revisions, but an instance that matches throughout appears exactly once. The
     * stream is for one use by one thread, and throws a {@link RegistryException} if a page cannot be fetched.
     */
    public Stream<Instance> allInstances(ServiceQuery query) {
        return discovery(ClusterChoice.DEFAULT).allInstances(query);
    }

    /**
     * Returns one instance regardless of its status, using a linearizable read.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public InstanceAnswer getInstance(InstanceKey key) {
        return getInstance(key, ReadOptions.linearizable());
    }

    /**
     * Returns one instance regardless of its status, using the given read consistency.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public InstanceAnswer getInstance(InstanceKey key, ReadOptions read) {
        return join(async.getInstance(key, read), false);
    }

    /** Returns one page of the services in a namespace, sorted by name. */
    public ServicePage listServices(ServicesQuery query) {
        return join(async.listServices(query), false);
    }

    /**
     * Returns a lazy stream of the services in a namespace, sorted by name and starting at the query's page token. Pages may reflect
     * different revisions. The stream is for one use by one thread, and throws a {@link RegistryException} if a page cannot be fetched.
     */
    public Stream<ServiceSummary> allServices(ServicesQuery query) {
        return discovery(ClusterChoice.DEFAULT).allServices(query);
    }

    /** Returns one page of the namespaces that have at least one instance, sorted by name. */
    public NamespacePage listNamespaces(NamespacesQuery query) {
        return join(async.listNamespaces(query), false);
    }

    /** Returns the status of any reachable registry node. */
    public NodeStatus status() {
        return join(async.status(), false);
    }

    /** Returns the status of the registry node at the given "host:port" address, which need not be one of the configured addresses. */
    public NodeStatus status(String address) {
        return join(async.status(address), false);
    }

    /** Returns the members of the registry cluster. */
    public Members listMembers() {
        return join(async.listMembers(), false);
    }

    /** Returns the result of {@link #status(String)} with further details. */
    public NodeDetails<NodeStatus> statusDetails(String address) {
        return join(async.statusDetails(address), false);
    }

    /** Returns the members of the registry cluster with further details, sorted by node id. */
    public List<NodeDetails<Member>> listMemberDetails() {
        return join(async.listMemberDetails(), false);
    }

    /**
     * Sets or replaces the status override of an instance, a service or a zone.
     *
     * @throws FeatureLevelTooLowException if the scope is a service or a zone, and a cluster member is too old to support that
     * @throws LimitExceededException if the maximum number of overrides has been reached
     */
    public AnswerHeader setOverride(OverrideRequest override) {
        return join(async.setOverride(override), true);
    }

    /** Sets a status override like {@link #setOverride}, and also returns the number of registered instances in its scope. */
    public OverrideAnswer overrideStatus(OverrideRequest override) {
        return join(async.overrideStatus(override), true);
    }

    /**
     * Removes the status override of an instance.
     *
     * @throws OverrideNotFoundException if the instance has no override of its own
     */
    public AnswerHeader clearOverride(InstanceKey key) {
        return join(async.clearOverride(key), true);
    }

    /**
     * Removes the status override with exactly this scope. Other overrides that affect the same instances remain.
     *
     * @throws OverrideNotFoundException if no override has this scope
     */
    public AnswerHeader clearOverride(OverrideScope scope) {
        return join(async.clearOverride(scope), true);
    }

    /** Returns one page of the active status overrides: first those of instances, then of services, then of zones. */
    public OverridePage listOverrides(OverridesQuery query) {
        return join(async.listOverrides(query), false);
    }

    /**
     * Sets or replaces a weight override. Status overrides are not affected.
     *
     * @throws FeatureLevelTooLowException if the cluster is below feature level 11
     * @throws LimitExceededException if the maximum number of overrides has been reached
     */
    public AnswerHeader setWeightOverride(WeightOverrideRequest override) {
        return join(async.setWeightOverride(override), true);
    }

    /**
     * Removes the weight override with exactly this scope.
     *
     * @throws OverrideNotFoundException if no override has this scope
     */
    public AnswerHeader clearWeightOverride(WeightScope scope) {
        return join(async.clearWeightOverride(scope), true);
    }

    /** Returns one page of the active weight overrides. */
    public WeightOverridePage listWeightOverrides(OverridesQuery query) {
        return join(async.listWeightOverrides(query), false);
    }

    /** Sets or replaces the status override of a selection of instances, and returns its effect. */
    public DrainEffect drain(Drain drain) {
        return join(async.drain(drain), true);
    }

    /** Returns the effect that {@link #drain(Drain)} would have, and changes nothing. */
    public DrainEffect previewDrain(Drain drain) {
        return join(async.previewDrain(drain), false);
    }

    /** Like {@link #previewDrain}, and also returns the share of the calls of each group before and after. */
    public TrafficPreview<DrainEffect> previewTraffic(Drain drain) {
        return join(async.previewTraffic(drain), false);
    }

    /** Removes the status override of exactly this selection. */
    public AnswerHeader undrain(InstanceSelection selection) {
        return join(async.undrain(selection), true);
    }

    /** Returns one page of all status overrides. {@link #listOverrides} has only those of an instance, a service or a zone. */
    public DrainPage listDrains(OverridesQuery query) {
        return join(async.listDrains(query), false);
    }

    /** Sets or edits a weight override, and returns its effect. {@link #clearWeightOverride} removes it. Needs feature level 12. */
    public ShiftEffect shiftTraffic(TrafficShift shift) {
        return join(async.shiftTraffic(shift), true);
    }

    /** Returns the effect that {@link #shiftTraffic(TrafficShift)} would have, and changes nothing. */
    public ShiftEffect previewTrafficShift(TrafficShift shift) {
        return join(async.previewTrafficShift(shift), false);
    }

    /** Like {@link #previewTrafficShift}, and also returns the share of the calls of each group before and after. */
    public TrafficPreview<ShiftEffect> previewTraffic(TrafficShift shift) {
        return join(async.previewTraffic(shift), false);
    }

    /** Returns one page of the weight overrides, with their shares. */
    public TrafficShiftPage listTrafficShifts(OverridesQuery query) {
        return join(async.listTrafficShifts(query), false);
    }

    /**
     * Replaces the quota of a namespace in the cluster that this client connects to. A limit of 0 means that there is none. Existing data
     * stays even if it exceeds the quota, and writes that add more fail with {@link LimitExceededException}.
     *
     * @throws FeatureLevelTooLowException if the cluster is below feature level 12
     */
    public AnswerHeader setQuota(String namespace, long maxInstances, long maxSizeBytes) {
        return join(async.setQuota(namespace, maxInstances, maxSizeBytes), true);
    }

    /** Returns the size of the cluster's data, and one page of the usage and the quotas of its namespaces. */
    public UsagePage listUsage(NamespacesQuery query) {
        return join(async.listUsage(query), false);
    }

    /**
     * Ends self-preservation for a service, so that its expired instances no longer count as healthy. The registry starts self-preservation
     * after a mass expiry, which is more likely a network failure than a failure of the instances.
     *
     * @throws ServiceNotHeldException if the service is not in self-preservation
     */
    public AnswerHeader releaseHold(String namespace, String service) {
        return join(async.releaseHold(namespace, service), true);
    }

    /**
     * Raises the time limit of a service's self-preservation, which still ends early if enough instances recover.
     *
     * @param minRemaining the time that must be left from now, from one second to 24 hours. A later time limit is kept
     * @throws ServiceNotHeldException if the service is not in self-preservation
     */
    public AnswerHeader extendHold(String namespace, String service, Duration minRemaining) {
        return join(async.extendHold(namespace, service, minRemaining), true);
    }

    /**
     * Explains why instances of a service get no calls. Uses only the namespace, service, selector and read options of the query.
     *
     * @throws FeatureLevelTooLowException if the nodes run release 1.2.0 or earlier
     */
    public TrafficExplanation explainTraffic(ServiceQuery query) {
        return join(async.explainTraffic(query), false);
    }

    /**
     * Explains why an instance gets no calls. If it is not registered, {@link TrafficExplanation#matching} is 0.
     *
     * @throws FeatureLevelTooLowException if the nodes run release 1.2.0 or earlier
     */
    public TrafficExplanation explainTraffic(InstanceKey key, ReadOptions read) {
        return join(async.explainTraffic(key, read), false);
    }

    /** Returns one page of the services in self-preservation. */
    public HoldPage listHolds(IncidentQuery query) {
        return join(async.listHolds(query), false);
    }

    /** Returns one page of the recently lost instances, and the mass expiries. */
    public LossPage listLosses(IncidentQuery query) {
        return join(async.listLosses(query), false);
    }

    /** Returns one page of the changes that match a search, with the zones and endpoints of their instances. */
    public HistorySearchPage searchHistory(HistorySearch search) {
        return join(async.searchHistory(search), false);
    }

    /**
     * Adds a node to the cluster, and returns when it has caught up and is a voter. If the call times out, the node may still be added, and
     * it is safe to retry.
     *
     * @throws MembershipRefusedException if the node is unreachable or not new, if another membership change is in progress, or if the
     *     change would leave no responsive majority
     */
    public AnswerHeader addMember(NewMember member) {
        return join(async.addMember(member), true);
    }

    /**
     * Permanently removes a member from the cluster. The client does not retry after an attempt that may have succeeded.
     *
     * @throws MemberNotFoundException if the node is not a member
     * @throws MembershipRefusedException if another membership change is in progress, if the change would leave no responsive majority, or
     *     if the node is the only member
     */
    public AnswerHeader removeMember(String nodeId) {
        return join(async.removeMember(nodeId), true);
    }

    /**
     * Replaces the lost disk of a member that runs with an empty data directory, and returns when the member votes again. If the outcome
     * is indeterminate, call it again to resume the replacement.
     *
     * @throws MemberNotFoundException if there is no such member
     * @throws MembershipRefusedException if the member has its data, if it does not respond, or if no majority of the members responds
     */
    public AnswerHeader replaceMember(String nodeId) {
        return join(async.replaceMember(nodeId), true);
    }

    /**
     * Creates a new, empty cluster from nodes that have no data. Returns false, and changes nothing, if the cluster exists.
     *
     * @throws UnavailableException unless all configured members can reach each other
     */
    public boolean bootstrapCluster() {
        return join(async.bootstrapCluster(), true);
    }

    /**
     * Raises a held feature level to the highest supported one, and returns it. Afterwards, no member can be rolled back. Idempotent.
     *
     * @throws MembershipRefusedException unless all members respond and support the same level
     */
    public int finalizeUpgrade() {
        return join(async.finalizeUpgrade(), true);
    }

    /**
     * Transfers Raft leadership to the given node. The client does not retry after an attempt that may have succeeded.
     *
     * @throws MembershipRefusedException if a membership change is in progress
     */
    public AnswerHeader transferLeadership(String nodeId) {
        return join(async.transferLeadership(nodeId), true);
    }

    /** Transfers Raft leadership to any other node. The client does not retry after an attempt that may have succeeded. */
    public AnswerHeader transferLeadership() {
        return transferLeadership("");
    }

    /** Returns the authenticated identity of this client and its permissions. */
    public Identity whoAmI() {
        return join(async.whoAmI(), false);
    }

    /** Returns the identity provider at which people sign in. Needs no credentials, but a node of release 1.3.0 or later. */
    public SignOnSettings describeSignOn() {
        return join(async.describeSignOn(), false);
    }

    /** Like {@link #describeSignOn()}, for the node at {@code address}. A node before release 1.3.0 reports its ids, but no provider. */
    public SignOnSettings describeSignOn(String address) {
        return join(async.describeSignOn(address), false);
    }

    /**
     * Creates or replaces the grant that defines the permissions of one principal.
     *
     * @throws TokenExistsException if the request is for a new token whose name is already in use
     * @throws GrantNotFoundException if the request is for an existing token, but no token has that name
     * @throws LimitExceededException if the maximum number of grants has been reached
     */
    public AnswerHeader setGrant(GrantRequest grant) {
        return join(async.setGrant(grant), true);
    }

    /**
     * Revokes the grant of a principal. Revoking the grant of a token also invalidates the token.
     *
     * @throws GrantNotFoundException if the principal has no grant
     */
    public AnswerHeader revokeGrant(String who) {
        return join(async.revokeGrant(who), true);
    }

    /** Returns one page of the permission grants. An empty page token requests the first page. */
    public GrantPage listGrants(String pageToken, ReadOptions read) {
        return join(async.listGrants(pageToken, read), false);
    }

    /**
     * Enables ({@code CLOSED}) or disables ({@code OPEN}) the enforcement of access control for the cluster.
     *
     * @throws InvalidFieldException if {@code OPEN} is requested at a node that is configured with {@code auth.mode: closed}
     */
    public AnswerHeader setAccessMode(AccessMode mode) {
        return join(async.setAccessMode(mode), true);
    }

    /**
     * Returns the recent callers that lacked a permission at the node with the given "host:port" address. Each node tracks only its own
     * callers.
     */
    public MissingRights listMissingRights(String address) {
        return join(async.listMissingRights(address), false);
    }

    /** Returns the diagnostic reports of the node at "host:port". Needs no quorum, and requires {@link Verb#OPERATE} on everything. */
    public NodeDiagnostics diagnostics(String address) {
        return join(async.diagnostics(address), false);
    }

    /** Returns one page of the clients that watch a service or have recently read it in this cluster. Needs no quorum. */
    public ConsumerPage listConsumers(ConsumersQuery query) {
        return join(async.listConsumers(query), false);
    }

    /** Returns one page of the change history of a service: who changed its instances, and why. */
    public HistoryPage listHistory(HistoryQuery query) {
        return join(async.listHistory(query), false);
    }

    /** Returns the remote clusters in failover order, with the mirrors of any reachable node. */
    public RemoteLinks listRemotes() {
        return join(async.listRemotes(), false);
    }

    /** Returns the remote clusters with the mirrors of the node at the given "host:port" address. Each node has its own mirrors. */
    public RemoteLinks listRemotes(String address) {
        return join(async.listRemotes(address), false);
    }

    /**
     * Adds or replaces a remote cluster, on all nodes.
     *
     * @param check whether a node first reads from the remote, and verifies that the old home has given up each namespace that the change
     *     takes away from it. The node changes nothing if that fails
     * @throws RegistryException with {@link ErrorReason#REMOTE_CHECK_FAILED} or {@link ErrorReason#NAMESPACE_IN_USE}
     * @throws LimitExceededException if the maximum number of remote clusters has been reached
     * @throws FeatureLevelTooLowException if a cluster member is too old to support federation
     */
    public AnswerHeader setRemote(RemoteLink link, boolean check) {
        return join(async.setRemote(link, check), true);
    }

    /** Removes a remote cluster and its mirrors, with the check of {@link #removeRemote(String, boolean)}. */
    public AnswerHeader removeRemote(String name) {
        return removeRemote(name, true);
    }

    /**
     * Removes a remote cluster and its mirrors, on all nodes.
     *
     * @param check whether a node first verifies that the remote has given up its home namespaces. Pass false if it is permanently lost
     * @throws RegistryException with {@link ErrorReason#UNKNOWN_CLUSTER} or {@link ErrorReason#REMOTE_CHECK_FAILED}
     */
    public AnswerHeader removeRemote(String name, boolean check) {
        return join(async.removeRemote(name, check), true);
    }

    /**
     * Lets a cluster that was restored from a backup grant locks early. Requires the admin permission.
     *
     * @param skipWait true if all holders from before the restore have stopped
     * @param skipRemotes true if the remotes that have not reported took over no namespace of this cluster
     * @param reclaimNamespace a suspended namespace that has not moved to another cluster, or an empty string
     */
    public AnswerHeader resumeLocks(boolean skipWait, boolean skipRemotes, String reclaimNamespace) {
        return join(async.resumeLocks(skipWait, skipRemotes, reclaimNamespace), true);
    }

    /**
     * Downloads a backup of the whole registry at one log index, and overwrites an existing file with it. If the sending node fails, or
     * sends nothing for as long as the call deadline, the download restarts from another node. The total duration is not limited.
     *
     * <p>On return, the file is complete, verified and fsynced. After an exception its content is undefined.
     *
     * @throws BackupDamagedException if the downloaded backup fails verification
     * @throws IOException if the file does not exist or cannot be written
     */
    public BackupSummary backup(Path file, ReadOptions read, BackupProgress progress) throws IOException {
        return runtime.backup(file, read, progress);
    }

    /**
     * Registers an instance of the Consul or Eureka API from a backup, with its identity in that protocol. Requires {@link Verb#REGISTER}
     * on all services of the namespace.
     *
     * @throws InstanceExistsException if the instance exists, and the given lease id is 0
     * @throws LeaseReplacedException if the instance has a newer lease than the given one
     * @throws FeatureLevelTooLowException if the node runs release 1.0.0 or earlier
     */
    public AnswerHeader importInstance(ProtocolInstance instance) {
        return join(async.importInstance(instance), true);
    }

    /**
     * Validates an instance for {@link #importInstance}, and returns the stored instance that it would replace. Writes nothing. Also
     * requires {@link Verb#DISCOVER} on all services of the namespace.
     */
    public Optional<ProtocolInstance> previewImport(ProtocolInstance instance) {
        return join(async.previewImport(instance), false);
    }

    /**
     * Verifies a backup file and returns its metadata, without contacting the registry.
     *
     * @throws BackupDamagedException if the file is corrupt, truncated or not a backup
     * @throws IOException if the file cannot be read
     */
    public static BackupSummary verifyBackup(Path file) throws IOException {
        return verifyBackup(file, looked -> {});
    }

    /**
     * Verifies a backup file like {@link #verifyBackup(Path)}, and reports the progress.
     *
     * @param progress receives the number of bytes verified so far, on the calling thread
     */
    public static BackupSummary verifyBackup(Path file, LongConsumer progress) throws IOException {
        return BackupFileVerifier.verify(file, progress);
    }

    /**
     * Returns a snapshot of the counters and gauges of this client. Never blocks, and takes time proportional to the number of
     * registrations, watches and views. The values no longer change after the client is closed.
     */
    public ClientStats stats() {
        return runtime.stats();
    }

    /** Adds an observer that is notified of every call that completes from now on. */
    public void addCallObserver(CallObserver observer) {
        runtime.addObserver(observer);
    }

    /** Removes a call observer. It may still be notified of calls that are completing concurrently. */
    public void removeCallObserver(CallObserver observer) {
        runtime.removeObserver(observer);
    }

    /**
     * Closes all registrations, which deregisters them unless their options prevent it, and releases all locks. Then cancels all views,
     * watches and calls. Blocks for at most the close timeout plus about four seconds. Has no effect if this client is already closed.
     */
    @Override
    public void close() {
        runtime.close();
    }

    /** A builder of {@link RegistryClient} instances. Not thread-safe. */
    public static final class Builder {

        private final List<String> addresses = new ArrayList<>();
        private final Map<String, ClientTlsFiles> tlsByCluster = new HashMap<>();
        private final Map<String, BearerToken> tokenByCluster = new HashMap<>();
        private String name = "registry-client";
        private Duration callDeadline = Duration.ofSeconds(10);
        private Duration closeTimeout = Duration.ofSeconds(3);
        private @Nullable Duration attemptTimeout;
        private boolean learnMembers = true;
        private boolean listedAsConsumer = true;
        private @Nullable String reportedService;
        private @Nullable ClientTls tls;
        private @Nullable BearerToken token;

        private Builder() {}

        /**
         * Adds seed nodes as "host:port"; at least one is required. The client contacts them first, and falls back to them if no discovered
         * member is reachable.
         */
        public Builder addresses(String... more) {
            return addresses(Arrays.asList(more));
        }

        /** Adds seed nodes as "host:port"; at least one is required. */
        public Builder addresses(Collection<String> more) {
            addresses.addAll(more);
            return this;
        }

        /** Sets the name of the client in logs, thread names and metrics. The default is "registry-client". */
        public Builder name(String name) {
            this.name = name;
            return this;
        }

        /**
         * Sets whether lookups and watches make this client a {@linkplain RegistryClient#listConsumers consumer} of their services. The
         * default is true. Disable it in a tool that inspects services without calling them.
         */
        public Builder listedAsConsumer(boolean listedAsConsumer) {
            this.listedAsConsumer = listedAsConsumer;
            return this;
        }

        /**
         * Sets the service under which this client is {@linkplain RegistryClient#listConsumers listed as a consumer}, or none if the name is
         * empty. The default is the service of the first instance that it {@linkplain RegistryClient#keepRegistered keeps registered}.
         *
         * @throws IllegalArgumentException if the name is not a valid service name
         */
        public Builder reportedService(String service) {
            this.reportedService = ConsumerHeader.requireService("reportedService", service);
            return this;
        }

        /** Sets the maximum duration of a call, including all retries. The default is 10 s. */
        public Builder callDeadline(Duration callDeadline) {
            this.callDeadline = callDeadline;
            return this;
        }

        /**
         * Sets the time to wait for one node, after which another is tried too. It grows while the cluster is slow, and must not exceed the
         * call deadline. The default is a fifth of the call deadline, but at most 2 s.
         */
        public Builder attemptTimeout(Duration attemptTimeout) {
            this.attemptTimeout = attemptTimeout;
            return this;
        }

        /** Sets the maximum time that closing waits for deregistrations. The default is 3 s. */
        public Builder closeTimeout(Duration closeTimeout) {
            this.closeTimeout = closeTimeout;
            return this;
        }

        /**
         * Sets whether the client discovers the cluster members and uses those that are reachable at their advertised addresses. The
         * default is true. The seed nodes from {@link #addresses} are always retained.
         */
        public Builder learnMembers(boolean learnMembers) {
            this.learnMembers = learnMembers;
            return this;
        }

        /** Enables TLS for all nodes, including discovered ones, with no fallback to plaintext. The default is plaintext. */
        public Builder tls(ClientTls tls) {
            this.tls = Objects.requireNonNull(tls, "tls");
            return this;
        }

        /**
         * Authenticates with a registry token or a JWT. Without TLS the token is sent only to loopback addresses, and other nodes are
         * treated as unreachable.
         *
         * @param token supplies the token for each attempt and each stream; must be thread-safe and must not block
         */
        public Builder token(Supplier<String> token) {
            this.token = BearerToken.of(Objects.requireNonNull(token, "token"));
            return this;
        }

        /**
         * Authenticates like {@link #token}, with a token that is read from a file. A change to the file applies to the next call. While
         * the file is missing or empty, the previous token stays in use.
         *
         * @throws IllegalArgumentException if the file does not currently contain a token
         */
        public Builder tokenFile(Path file) {
            this.token = BearerToken.fromFile(file);
            return this;
        }

        /**
         * Authenticates like {@link #token}, with a token that no other cluster may receive. Each connection carries it only after the
         * node has reported both ids on that connection; any other node counts as unreachable. A call for a namespace whose home is
         * another cluster fails with {@link ErrorReason#WRONG_CLUSTER}, unless {@link #clusterToken} sets a token for that cluster.
         *
         * @param foundingId the {@linkplain SignOnSettings#foundingId bootstrap id} of the cluster
         */
        public Builder confinedToken(Supplier<String> token, String clusterId, long foundingId) {
            this.token = BearerToken.confined(
                    Objects.requireNonNull(token, "token"),
                    new ClusterIdentity(Objects.requireNonNull(clusterId, "clusterId"), foundingId));
            return this;
        }

        /** Replaces the settings of {@link #tls} for the home cluster with the given name. */
        public Builder clusterTls(String cluster, ClientTls tls) {
            tlsByCluster.put(
                    requireClusterName(cluster),
                    Objects.requireNonNull(tls, "tls").files());
            return this;
        }

        /** Replaces the token of {@link #token} for the home cluster with the given name. */
        public Builder clusterToken(String cluster, Supplier<String> token) {
            tokenByCluster.put(requireClusterName(cluster), BearerToken.of(Objects.requireNonNull(token, "token")));
            return this;
        }

        /**
         * Replaces the token for the home cluster with the given name by one that is read from a file, as by {@link #tokenFile}.
         *
         * @throws IllegalArgumentException if the file does not currently contain a token
         */
        public Builder clusterTokenFile(String cluster, Path file) {
            tokenByCluster.put(requireClusterName(cluster), BearerToken.fromFile(file));
            return this;
        }

        private static String requireClusterName(String cluster) {
            if (cluster.isEmpty()) {
                throw new IllegalArgumentException("cluster: empty (expected: the name of a remote cluster)");
            }
            return cluster;
        }

        /**
         * Builds the client. No connection is opened until the client is used.
         *
         * @throws IllegalArgumentException if an address or a duration is invalid, or if a TLS file cannot be read
         * @throws IllegalStateException if the application's gRPC, Protobuf or Netty is too old
         */
        public RegistryClient build() {
            DependencyCheck.run();
            Duration attempt = attemptTimeout == null ? ClientConfig.defaultAttempt(callDeadline) : attemptTimeout;
            return new RegistryClient(
                    new ClientConfig(name, addresses, callDeadline, attempt, closeTimeout, learnMembers, tls),
                    new ClientCredentials(tls == null ? null : tls.files(), token, tlsByCluster, tokenByCluster),
                    new ConsumerInterceptor(listedAsConsumer, reportedService));
        }
    }
}
