package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.quota.Growth;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The registered instances by service and id, with a running sum of their fingerprints. A service exists while it has an instance. */
final class InstanceCatalog {
    private static final int SERVICE = 1;
    private static final int INSTANCE = 2;

    private TreePMap<ServiceKey, Service> services;
    private HostIndex hosts;
    private final ZoneIndex zones = new ZoneIndex();
    private final ZoneLiveness liveness = new ZoneLiveness();
    private final ExpiredInstanceIndex expiredIndex = new ExpiredInstanceIndex();
    private final QuotaDomain quotas;
    private int instances;
    private long sum;

    /** Cache of the last service lookup, because a command looks up the same service several times. */
    private @Nullable ServiceKey lastKey;

    private @Nullable Service lastService;

    InstanceCatalog(TreePMap<ServiceKey, Service> services, QuotaDomain quotas) {
        this.services = services;
        this.hosts = HostIndex.of(services.values());
        this.quotas = quotas;
        for (Service service : services.values()) {
            sum += fingerprint(service);
            instances += service.instances().size();
            List<Instance> members = new ArrayList<>(service.instances().values());
            long bytes = Service.ownBytes(service.key());
            for (Instance instance : members) {
                sum += fingerprint(instance);
                bytes += instance.spec().heapBytes();
            }
            quotas.add(service.key().namespace(), members.size(), bytes);
            this.services = this.services.plus(
                    service.key(),
                    new Service(
                            service.key(), service.instances(), service.lapsed(), service.modifiedRevision(), bytes));
            zones.addAll(service.key(), members);
            liveness.addAll(service.key(), members);
            expiredIndex.onCountChanged(service.key(), 0, service.lapsed());
        }
    }

    @Nullable
    Instance find(InstanceKey key) {
        Service service = find(key.service());
        return service == null ? null : service.instances().get(key.instanceId());
    }

    /** Returns the per-zone counts of live and expired leases. {@link SelfPreservation} keeps the expiry counts up to date. */
    ZoneLiveness liveness() {
        return liveness;
    }

    ExpiredInstanceIndex expiredIndex() {
        return expiredIndex;
    }

    QuotaDomain quotas() {
        return quotas;
    }

    /** Returns the service, or null if it has no instances. */
    @Nullable
    Service find(ServiceKey key) {
        if (lastKey == null || key.compareTo(lastKey) != 0) {
            lastKey = key;
            lastService = services.get(key);
        }
        return lastService;
    }

    /** Returns the number of instances of a service. */
    int sizeOf(ServiceKey key) {
        Service service = find(key);
        return service == null ? 0 : service.instances().size();
    }

    /** Returns the total number of instances. */
    int size() {
        return instances;
    }

    /**
     * Passes each instance that may be in one of the scopes to {@code touch}, once. That function returns null, or a {@linkplain
     * Instance#touched touched} copy that replaces the instance.
     */
    void touchWithin(List<OverrideScope> scopes, Function<Instance, @Nullable Instance> touch) {
        SortedSet<ServiceKey> whole = new TreeSet<>();
        SortedSet<InstanceKey> single = new TreeSet<>();
        for (OverrideScope scope : scopes) {
            hosts.findCandidates(scope).ifPresentOrElse(single::addAll, () -> whole.addAll(servicesOf(scope)));
        }
        whole.forEach(service -> touchAll(service, touch));
        for (InstanceKey key : single) {
            Instance instance = whole.contains(key.service()) ? null : find(key);
            Instance touched = instance == null ? null : touch.apply(instance);
            if (touched != null) {
                put(touched);
            }
        }
    }

    /** Returns the services that may have an instance in the scope. */
    Collection<ServiceKey> servicesOf(OverrideScope scope) {
        if (scope instanceof OverrideScope.ZoneScope zone) {
            return zones.services(zone.key());
        }
        return scope.findService()
                .map(List::of)
                .or(() -> hosts.findCandidates(scope)
                        .map(keys -> keys.stream()
                                .map(InstanceKey::service)
                                .distinct()
                                .toList()))
                .orElseGet(() -> services.keySet().stream()
                        .filter(key -> scope.coversNamespace(key.namespace()))
                        .toList());
    }

    boolean hasInstancesIn(OverrideScope scope) {
        return candidatesOf(scope).anyMatch(instance -> scope.selects(instance.spec()));
    }

    /** Returns the instances that may be in the scope. */
    private Stream<Instance> candidatesOf(OverrideScope scope) {
        return hosts.findCandidates(scope)
                .map(keys -> keys.stream().flatMap(key -> Stream.ofNullable(find(key))))
                .orElseGet(() -> servicesOf(scope).stream()
                        .flatMap(key -> Stream.ofNullable(find(key)))
                        .flatMap(service -> service.instances().values().stream()));
    }

    /** Rebuilds a service in one pass. A touched instance keeps its liveness, and its spec apart from the weight, so no index changes. */
    private void touchAll(ServiceKey key, Function<Instance, @Nullable Instance> touch) {
        Service service = find(key);
        if (service == null) {
            return;
        }
        List<Instance> changed = new ArrayList<>();
        PersistentSortedMap<String, Instance> members = service.instances().mapValues(instance -> {
            Instance touched = touch.apply(instance);
            if (touched == null) {
                return instance;
            }
            Fingerprint spec = new Fingerprint(INSTANCE).add(touched.spec());
            sum -= instance.spec().weight() == touched.spec().weight()
                    ? instance.addStateTo(spec.copy()).value()
                    : fingerprint(instance);
            sum += touched.addStateTo(spec).value();
            changed.add(touched);
            return touched;
        });
        if (!changed.isEmpty()) {
            replace(
                    service,
                    new Service(
                            service.key(),
                            members,
                            service.lapsed(),
                            changed.get(0).modifiedRevision(),
                            service.heapBytes()));
        }
    }

    /** Returns an equal instance key that reuses the existing service's key object, to save memory. */
    InstanceKey internKey(InstanceKey key) {
        Service service = find(key.service());
        return service == null ? key : new InstanceKey(service.key(), key.instanceId());
    }

    /** Returns a rejection if storing a spec in place of {@code previous} would exceed a quota, otherwise null. */
    @Nullable
    CommandOutcome checkQuota(@Nullable Instance previous, InstanceSpec spec, Growth kind) {
        return quotas.check(spec.key().service().namespace(), previous == null ? 1 : 0, growth(previous, spec), kind);
    }

    /** Returns a rejection if an override that adds bytes would exceed a quota, otherwise null. */
    @Nullable
    CommandOutcome checkQuota(OverrideScope scope, long bytes) {
        boolean applies = scope.<Boolean>map(
                key -> find(key) != null,
                service -> find(service) != null,
                zone -> !zones.services(zone).isEmpty(),
                this::hasInstancesIn);
        return quotas.check(scope.namespace(), 0, bytes, applies ? Growth.UPKEEP : Growth.NEW_DATA);
    }

    /** Returns the bytes that storing a spec in place of {@code previous} adds. */
    long growth(@Nullable Instance previous, InstanceSpec spec) {
        if (previous != null) {
            return spec.heapBytes() - previous.spec().heapBytes();
        }
        ServiceKey service = spec.key().service();
        return spec.heapBytes() + (find(service) == null ? Service.ownBytes(service) : 0);
    }

    /** Adds or replaces an instance, and sets its service's modified revision to the instance's. */
    void put(Instance instance) {
        ServiceKey key = instance.key().service();
        Service service = find(key);
        PersistentSortedMap<String, Instance> members =
                service == null ? PersistentSortedMap.empty() : service.instances();
        Instance previous = members.get(instance.key().instanceId());
        sum += fingerprint(instance) - (previous == null ? 0 : fingerprint(previous));
        instances += previous == null ? 1 : 0;
        hosts = hosts.withChange(previous == null ? null : previous.spec(), instance.spec());
        zones.onInstanceChanged(key, previous, instance);
        liveness.onInstanceChanged(key, previous, instance);
        expiredIndex.onInstanceChanged(key, previous, instance);
        int expired = (service == null ? 0 : service.lapsed()) + expired(instance) - expired(previous);
        members = members.plus(instance.key().instanceId(), instance);
        long bytes = (service == null ? 0 : service.heapBytes()) + growth(previous, instance.spec());
        replace(service, new Service(key, members, expired, instance.modifiedRevision(), bytes));
    }

    /** Removes an instance, and sets its service's modified revision to the given one. */
    void remove(InstanceKey key, long revision) {
        Service service = find(key.service());
        Instance previous = service == null ? null : service.instances().get(key.instanceId());
        if (service == null || previous == null) {
            return;
        }
        sum -= fingerprint(previous);
        instances--;
        hosts = hosts.withChange(previous.spec(), null);
        zones.onInstanceChanged(key.service(), previous, null);
        liveness.onInstanceChanged(key.service(), previous, null);
        expiredIndex.onInstanceChanged(key.service(), previous, null);
        PersistentSortedMap<String, Instance> members = service.instances().minus(key.instanceId());
        long bytes =
                members.isEmpty() ? 0 : service.heapBytes() - previous.spec().heapBytes();
        replace(service, new Service(key.service(), members, service.lapsed() - expired(previous), revision, bytes));
    }

    /** Returns an immutable map of the current services, sorted by key. */
    TreePMap<ServiceKey, Service> services() {
        return services;
    }

    HostIndex hosts() {
        return hosts;
    }

    long sum() {
        return sum;
    }

    private void replace(@Nullable Service previous, Service service) {
        sum -= previous == null ? 0 : fingerprint(previous);
        quotas.add(
                service.key().namespace(),
                service.instances().size()
                        - (previous == null ? 0 : previous.instances().size()),
                service.heapBytes() - (previous == null ? 0 : previous.heapBytes()));
        expiredIndex.onCountChanged(service.key(), previous == null ? 0 : previous.lapsed(), service.lapsed());
        lastKey = service.key();
        lastService = service.instances().isEmpty() ? null : service;
        if (service.instances().isEmpty()) {
            services = services.minus(service.key());
        } else {
            sum += fingerprint(service);
            services = services.plus(service.key(), service);
        }
    }

    private static int expired(@Nullable Instance instance) {
        return instance != null && instance.expired() ? 1 : 0;
    }

    private static long fingerprint(Service service) {
        return new Fingerprint(SERVICE)
                .add(service.key())
                .add(service.modifiedRevision())
                .value();
    }

    private static long fingerprint(Instance instance) {
        return new Fingerprint(INSTANCE).add(instance).value();
    }
}
