package io.serviceregistry.node.core.state;

import io.serviceregistry.internal.sync.KubeImportMarks;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.NamespaceGrants;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.quota.Quota;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Everything that a state stores for a namespace and its Consul nodes. A deletion and its preview both use it. The streams are lazy and
 * sorted. Thread-safe.
 */
public record NamespaceContents(StateImage image, String namespace) {
    /** The first scope of each kind in a namespace. */
    private static final List<Function<String, OverrideScope>> FIRST_SCOPES = List.of(
            name -> OverrideScope.of(new InstanceKey(new ServiceKey(name, ""), "")),
            name -> OverrideScope.of(new ServiceKey(name, "")),
            name -> OverrideScope.of(new ZoneKey(name, "")),
            name -> InstanceGroup.first(name, "", ""));

    /** Returns the namespace, and then that of its Consul nodes. */
    public List<String> names() {
        return List.of(namespace, NodeNamespace.of(namespace));
    }

    /** Returns the instances, followed by the records of the Consul nodes. */
    public Stream<Instance> instances() {
        return names().stream()
                .flatMap(name -> services(name).stream())
                .flatMap(service -> service.instances().values().stream());
    }

    /** Returns the services of one of the {@link #names}. */
    public Collection<Service> services(String name) {
        return image.services()
                .subMap(new ServiceKey(name, ""), new ServiceKey(name + '\0', ""))
                .values();
    }

    /** Returns true if an instance renews its lease or, if it has no TTL, if it has a check and none is critical. An import from Kubernetes is live unless it is DOWN, as it becomes without its bridge. */
    public static boolean isLive(Instance instance) {
        if (instance.spec().metadata().containsKey(KubeImportMarks.SOURCE_KEY)) {
            return instance.spec().status() != DeclaredInstanceStatus.DOWN;
        }
        List<HealthCheck> checks = instance.spec().checks();
        return instance.spec().ttlMillis() != InstanceSpec.NO_TTL
                ? !instance.expired()
                : !checks.isEmpty() && checks.stream().noneMatch(check -> check.status() == CheckStatus.CRITICAL);
    }

    /** Returns the open sessions. A revoked one only blocks its former locks, until its lease expires. */
    public Stream<LockSession> sessions() {
        return image.locks()
                .openSessionsAfter(0)
                .filter(session -> owns(session.spec().name().namespace()));
    }

    /** Returns the sessions that exist only for as long as they are renewed. */
    public Stream<LockSession> liveSessions() {
        return sessions().filter(session -> session.spec().ttlMillis() != Lease.NO_TTL);
    }

    Stream<KeyValue> keys() {
        return keyTables().flatMap(Collection::stream);
    }

    public int countKeys() {
        return keyTables().mapToInt(Collection::size).sum();
    }

    Stream<OverrideScope> overrides() {
        return names().stream()
                .flatMap(name -> FIRST_SCOPES.stream()
                        .flatMap(first ->
                                image
                                        .overrides()
                                        .subMap(first.apply(name), first.apply(name + '\0'))
                                        .keySet()
                                        .stream()));
    }

    Stream<WeightScope> weightOverrides() {
        return names().stream()
                .flatMap(name ->
                        image.weightOverrides().subMap(firstWeight(name), firstWeight(name + '\0')).keySet().stream());
    }

    public int countOverrides() {
        return (int) (overrides().count() + weightOverrides().count());
    }

    public Stream<ChangeHistoryRecord> history() {
        return image.history().values().stream()
                .filter(change -> owns(change.key().service().namespace()));
    }

    /** Returns the recorded lease expiries, which count toward self-preservation. */
    Stream<RecentLeaseExpiry> expiries() {
        return image.expiries().values().stream()
                .filter(expiry -> owns(expiry.service().namespace()));
    }

    Stream<ReplacedLease> replacedLeases() {
        return image.replacedLeases().values().stream()
                .filter(lease -> lease.owner() instanceof InstanceKey key
                        && owns(key.service().namespace()));
    }

    /** Returns the grants that a deletion changes. */
    public Stream<Grant> grants() {
        return image.access().grants().values().stream().filter(new NamespaceGrants(namespace)::changes);
    }

    /** Returns true if the namespace has a quota, not counting one that only {@linkplain Quota#closed closes} it. */
    public boolean hasQuota() {
        return names().stream()
                .flatMap(name -> Stream.ofNullable(image.quotas().quotas().get(name)))
                .anyMatch(quota -> !quota.isClosed());
    }

    public boolean isClosed() {
        return image.quotas().quotaOf(namespace).isClosed();
    }

    /** Returns true if a deletion would change nothing. An unforced one opens a closed namespace. */
    public boolean isDeleted(boolean force) {
        return (force || !isClosed())
                && !hasQuota()
                && !hasRows()
                && grants().findAny().isEmpty();
    }

    /** Returns true if anything but grants and quotas is left. */
    boolean hasRows() {
        return Stream.of(
                        instances(),
                        sessions(),
                        keys(),
                        overrides(),
                        weightOverrides(),
                        history(),
                        expiries(),
                        replacedLeases())
                .anyMatch(rows -> rows.findAny().isPresent());
    }

    private Stream<Collection<KeyValue>> keyTables() {
        return names().stream()
                .map(name ->
                        image.keys().withPrefix(new QualifiedName(name, "")).values());
    }

    private boolean owns(String name) {
        return NodeNamespace.belongsTo(name, namespace);
    }

    private static WeightScope firstWeight(String name) {
        return new WeightScope(new ServiceKey(name, ""), "", "");
    }
}
