package io.serviceregistry.node.core.view;

import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.IdMap;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/** What readers ask of an image. Immutable; any thread. */
public record CatalogView(StateImage image) {
    /** An instance, in whatever status. */
    public Optional<InstanceView> find(InstanceKey key) {
        return service(key.service()).flatMap(service -> service.find(key.instanceId()));
    }

    /** A service as readers see it, if it has an instance. */
    public Optional<ServiceView> service(ServiceKey key) {
        return findService(key).map(service -> new ServiceView(image, service));
    }

    /** The instances of a service in the order of their ids; none when there is no such service. */
    public List<InstanceView> instancesOf(ServiceKey key) {
        return service(key).map(ServiceView::instances).orElse(List.of());
    }

    /** A service, if it has an instance. */
    public Optional<Service> findService(ServiceKey key) {
        return Optional.ofNullable(image.services().get(key));
    }

    /** How many instances all services have. */
    public int size() {
        return image.instances();
    }

    /** How many instances a service has. */
    public int sizeOf(ServiceKey key) {
        return findService(key).map(service -> service.instances().size()).orElse(0);
    }

    /** At most {@code limit} services of a namespace whose names follow {@code after}, in the order of their names. */
    public List<Service> services(String namespace, String after, int limit) {
        return services(namespace, after, limit, service -> true);
    }

    /** The same of the services that are shown. */
    public List<Service> services(String namespace, String after, int limit, Predicate<ServiceKey> shown) {
        List<Service> page = new ArrayList<>();
        ServiceKey key = image.services().higherKey(new ServiceKey(namespace, after));
        while (key != null && key.namespace().equals(namespace) && page.size() < limit) {
            if (shown.test(key)) {
                page.add(image.services().get(key));
            }
            key = image.services().higherKey(key);
        }
        return page;
    }

    /** The instances of a service found in this view. */
    public List<InstanceView> views(Service service) {
        return new ServiceView(image, service).instances();
    }

    /** The same instances, created one at a time. */
    public Iterator<InstanceView> iterate(Service service) {
        return new ServiceView(image, service).iterator();
    }

    /** This view without leases and request outcomes. Every renewal replaces these, so a view that is kept for long should not hold them. */
    public CatalogView catalogOnly() {
        return new CatalogView(new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                IdMap.empty(),
                TreePMap.empty(),
                image.overrides(),
                image.lapses(),
                image.holds(),
                TreePMap.empty(),
                TreePMap.empty(),
                image.agreement(),
                image.access(),
                TreePMap.empty(),
                image.digest()));
    }

    /** True when the name of a service of that namespace begins so. */
    public boolean hasServiceBeginning(ServiceKey beginning) {
        ServiceKey next = image.services().ceilingKey(beginning);
        return next != null
                && next.namespace().equals(beginning.namespace())
                && next.service().startsWith(beginning.service());
    }

    /** Of all instances of a namespace, the oldest registration first. */
    public List<InstanceKey> keysByAge(String namespace) {
        return services(namespace, "", Integer.MAX_VALUE).stream()
                .flatMap(service -> service.instances().values().stream())
                .sorted(Comparator.comparingLong(Instance::leaseId))
                .map(Instance::key)
                .toList();
    }

    /** True while the storm governor holds the service. */
    public boolean holds(ServiceKey service) {
        return image.holds().containsKey(service);
    }

    /** How many instances are registered where an override would be on. */
    public int registered(OverrideScope scope) {
        return scope.map(
                instance -> find(instance).isPresent() ? 1 : 0,
                service -> findService(service)
                        .map(found -> found.instances().size())
                        .orElse(0),
                zone -> (int) services(zone.namespace(), "", Integer.MAX_VALUE).stream()
                        .flatMap(service -> service.instances().values().stream())
                        .filter(instance -> instance.spec().zone().equals(zone.zone()))
                        .count());
    }

    /** The lease of an id, if it is alive or lapsed. */
    public Optional<Lease> findLease(long leaseId) {
        return Optional.ofNullable(image.leases().get(leaseId));
    }

    /** Returns the founding id of the cluster, or 0 if it has none yet. */
    public long foundingId() {
        return image.foundingId();
    }
}
