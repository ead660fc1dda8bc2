package io.serviceregistry.node.core.view;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Read-only queries on an immutable copy of the state. Thread-safe. */
public record CatalogView(StateImage image) {
    /** Returns the instance regardless of its status, or empty if it is not registered. */
    public Optional<InstanceView> find(InstanceKey key) {
        return service(key.service()).flatMap(service -> service.find(key.instanceId()));
    }

    /** Returns a view of the service, or empty if it has no instances. */
    public Optional<ServiceView> service(ServiceKey key) {
        return findService(key).map(service -> new ServiceView(image, service));
    }

    /** Returns the instances of a service sorted by id, or an empty list if the service does not exist. */
    public List<InstanceView> instancesOf(ServiceKey key) {
        return service(key).map(ServiceView::instances).orElse(List.of());
    }

    /** Returns the service, or empty if it has no instances. */
    public Optional<Service> findService(ServiceKey key) {
        return Optional.ofNullable(image.services().get(key));
    }

    /** Returns all instances of a namespace, sorted by service and instance id. */
    public Stream<InstanceView> instances(String namespace) {
        return services(namespace, "", Integer.MAX_VALUE).stream().flatMap(service -> views(service).stream());
    }

    /** Returns the revision at which an instance of the service last changed or was removed, or 0 if the service has no instances. */
    public long modifiedRevision(ServiceKey key) {
        return findService(key).map(Service::modifiedRevision).orElse(0L);
    }

    /** Returns the revision at which permissions last changed. */
    public long permissionsRevision() {
        return image.access().revision();
    }

    /** Returns the quotas and the usage of the namespaces. */
    public QuotaImage quotas() {
        return image.quotas();
    }

    /** Returns the weight overrides of a service. */
    public ServiceWeights weightsOf(ServiceKey service) {
        return ServiceWeights.of(image.weightOverrides(), service, image.featureLevel());
    }

    /** Returns the total number of instances. */
    public int size() {
        return image.instances();
    }

    /** Returns the number of instances of a service. */
    public int sizeOf(ServiceKey key) {
        return findService(key).map(service -> service.instances().size()).orElse(0);
    }

    /** Returns up to {@code limit} services of a namespace whose names sort after {@code after}, in name order. */
    public List<Service> services(String namespace, String after, int limit) {
        return services(namespace, after, limit, service -> true);
    }

    /** Returns a page of a namespace's services in name order, counting only those that match the predicate. */
    public List<Service> services(String namespace, String after, int limit, Predicate<ServiceKey> visible) {
        List<Service> page = new ArrayList<>();
        ServiceKey key = image.services().higherKey(new ServiceKey(namespace, after));
        while (key != null && key.namespace().equals(namespace) && page.size() < limit) {
            if (visible.test(key)) {
                page.add(image.services().get(key));
            }
            key = image.services().higherKey(key);
        }
        return page;
    }

    /** Returns a lazy stream of the keys of a namespace's services, in name order. */
    public Stream<ServiceKey> serviceKeys(String namespace) {
        return Stream.iterate(
                image.services().higherKey(new ServiceKey(namespace, "")),
                key -> key != null && key.namespace().equals(namespace),
                image.services()::higherKey);
    }

    /** Returns the instances of a service that was obtained from this view. */
    public List<InstanceView> views(Service service) {
        return new ServiceView(image, service).instances();
    }

    /** Returns a lazy iterator over the instances of a service that was obtained from this view. */
    public Iterator<InstanceView> iterate(Service service) {
        return new ServiceView(image, service).iterator();
    }

    /**
     * Returns this view without leases, request outcomes, history, locks and keys. Writes constantly replace these, so a long-lived view should not
     * retain them.
     */
    public CatalogView catalogOnly() {
        return new CatalogView(new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                image.hosts(),
                PersistentIdMap.empty(),
                TreePMap.empty(),
                image.overrides(),
                image.weightOverrides(),
                image.expiries(),
                image.preserved(),
                TreePMap.empty(),
                image.comparison(),
                image.access(),
                TreePMap.empty(),
                LockImage.EMPTY,
                KeyValueImage.EMPTY,
                image.federation(),
                QuotaImage.EMPTY,
                image.digest()));
    }

    /** Returns this view with the access policy of another one. */
    public CatalogView withAccessOf(CatalogView other) {
        return new CatalogView(new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                image.hosts(),
                image.leases(),
                image.replacedLeases(),
                image.overrides(),
                image.weightOverrides(),
                image.expiries(),
                image.preserved(),
                image.clients(),
                image.comparison(),
                other.image.access(),
                image.history(),
                image.locks(),
                image.keys(),
                image.federation(),
                image.quotas(),
                image.digest()));
    }

    /** Returns true if the namespace has a service whose name starts with the given prefix. */
    public boolean hasServiceWithPrefix(ServiceKey prefix) {
        ServiceKey next = image.services().ceilingKey(prefix);
        return next != null
                && next.namespace().equals(prefix.namespace())
                && next.service().startsWith(prefix.service());
    }

    /** Returns true if the service is in self-preservation. */
    public boolean isPreserved(ServiceKey service) {
        return image.preserved().containsKey(service);
    }

    /** Returns true if a service has a {@linkplain InstanceView#isKnownAlive live} instance that matches. Reads up to the first one. */
    public boolean hasLive(ServiceKey service, Predicate<InstanceView> matches) {
        Iterator<InstanceView> all = service(service).map(ServiceView::iterator).orElse(Collections.emptyIterator());
        while (all.hasNext()) {
            InstanceView instance = all.next();
            if (instance.isKnownAlive() && matches.test(instance)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of registered instances in the scope of a status override. */
    public int countInstances(OverrideScope scope) {
        return (int) instancesIn(scope).count();
    }

    /** Returns the instances in the scope of a status override, sorted. Scans whole services unless it names an instance or a host. */
    public Stream<Instance> instancesIn(OverrideScope scope) {
        return image.hosts()
                .findCandidates(scope)
                .map(this::registered)
                .orElseGet(() -> servicesOf(scope).flatMap(service -> service.instances().values().stream()))
                .filter(instance -> scope.selects(instance.spec()));
    }

    private Stream<Instance> registered(List<InstanceKey> keys) {
        return keys.stream()
                .flatMap(key ->
                        findService(key.service())
                                .map(service -> service.instances().get(key.instanceId()))
                                .stream());
    }

    private Stream<Service> servicesOf(OverrideScope scope) {
        return scope.findService()
                .map(key -> findService(key).stream())
                .orElseGet(() -> image.services().values().stream()
                        .filter(service -> scope.coversNamespace(service.key().namespace())));
    }

    /** Returns the lease, whether live or expired, or empty if it does not exist. */
    public Optional<Lease> findLease(long leaseId) {
        return Optional.ofNullable(image.leases().get(leaseId));
    }

    /** Returns the sessions and locks. */
    public LockImage locks() {
        return image.locks();
    }

    public int featureLevel() {
        return image.featureLevel();
    }

    /** Returns the key-value store. */
    public KeyValueImage keys() {
        return image.keys();
    }

    /** Returns the remote clusters and the homes of namespaces. */
    public FederationImage federation() {
        return image.federation();
    }

    /** Returns the cluster's bootstrap id, or 0 if it has none yet. */
    public long bootstrapId() {
        return image.bootstrapId();
    }

    /** Returns the namespaces that have an instance, in order. Lazy, and its cost does not depend on the number of services. */
    public Stream<String> namespaces() {
        // DEL sorts after all characters that names may contain.
        return Stream.iterate(
                        image.services().ceilingKey(new ServiceKey("", "")),
                        key -> key != null,
                        key -> image.services().higherKey(new ServiceKey(key.namespace(), "\u007F")))
                .map(ServiceKey::namespace);
    }

    /** Returns up to {@code limit} visible services of a {@link NamespaceSelector} that follow a key, or the first ones if it is null. */
    public List<Service> servicesAfter(
            String selector, @Nullable ServiceKey after, int limit, Predicate<ServiceKey> visible) {
        if (!NamespaceSelector.isAll(selector)) {
            return services(selector, after == null ? "" : after.service(), limit, visible);
        }
        List<Service> page = new ArrayList<>();
        ServiceKey key = image.services().higherKey(after == null ? new ServiceKey("", "") : after);
        while (key != null && page.size() < limit) {
            if (NamespaceSelector.covers(selector, key.namespace()) && visible.test(key)) {
                page.add(image.services().get(key));
            }
            key = image.services().higherKey(key);
        }
        return page;
    }
}
