package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.quota.Growth;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Chooses the expired instances that make room for one registration at a limit. It changes no replicated state, so a registration that does
 * not fit evicts nothing. Changing the order or a limit requires a new feature level.
 *
 * <p>The registration's own service is not enough: the replacements of another service may have used the free room while its dead instances
 * stayed. Another service keeps its last offered instance, because it may only be cut off, and those that are never to be removed.
 */
final class EvictionPlanner {
    /** Bounds the work of a registration: the services that it considers in its namespace, and again in the cluster. */
    private static final int MAX_SERVICES = 100;

    /** Bounds the expired instances that a registration considers, and again those that it reads to find an offered one. */
    private static final int MAX_INSTANCES = 1_000;

    private final InstanceCatalog catalog;
    private final ChangeCollector changes;
    private final ClusterSettings settings;
    private final InstanceKey key;
    private final Growth growth;
    private final boolean isNew;
    private final SortedMap<InstanceKey, Instance> chosen = new TreeMap<>();
    private int candidatesLeft = MAX_INSTANCES;
    private int readsLeft = MAX_INSTANCES;

    // What the registration adds after the chosen evictions. The numbers may be negative.
    private int addedToService;
    private int addedToNamespace;
    private long bytesAddedToNamespace;
    private long bytesAdded;

    EvictionPlanner(
            InstanceCatalog catalog,
            ChangeCollector changes,
            ClusterSettings settings,
            InstanceSpec spec,
            Growth growth) {
        this.catalog = catalog;
        this.changes = changes;
        this.settings = settings;
        this.key = spec.key();
        this.growth = growth;
        Instance previous = catalog.find(key);
        isNew = previous == null;
        addedToService = isNew ? 1 : 0;
        addedToNamespace = addedToService;
        bytesAdded = catalog.growth(previous, spec);
        bytesAddedToNamespace = bytesAdded;
    }

    /** Returns the instances to evict, or none if the registration cannot be made to fit. Must be called only once. */
    List<Instance> plan(Predicate<ServiceKey> preserved) {
        ServiceKey own = key.service();
        Comparator<ServiceKey> preservedLast = Comparator.comparing(preserved::test);
        chooseFrom(own);
        if (!fits() && fitsService()) {
            catalog.expiredIndex()
                    .servicesIn(own.namespace())
                    .limit(MAX_SERVICES)
                    .filter(service -> !service.equals(own))
                    .sorted(preservedLast)
                    .forEachOrdered(this::chooseFrom);
        }
        if (!fits() && fitsService() && fitsNamespace()) {
            catalog.expiredIndex()
                    .services()
                    .limit(MAX_SERVICES)
                    .filter(service -> !isInOwnNamespace(service))
                    .sorted(preservedLast)
                    .forEachOrdered(this::chooseFrom);
        }
        return fits() ? List.copyOf(chosen.values()) : List.of();
    }

    private void chooseFrom(ServiceKey serviceKey) {
        Service service = fits() || candidatesLeft == 0 ? null : catalog.find(serviceKey);
        if (service == null) {
            return;
        }
        boolean own = serviceKey.equals(key.service());
        int chosenBefore = chosen.size();
        Instance lastOffered = null;
        Iterator<Instance> expired = catalog.expiredIndex().instancesOf(service);
        while (!fits() && candidatesLeft > 0 && expired.hasNext()) {
            candidatesLeft--;
            Instance candidate = expired.next();
            if (own ? candidate.key().equals(key) : candidate.spec().removeAfterMillis() == InstanceSpec.NEVER_REMOVE) {
                continue;
            }
            if (lastOffered == null && changes.view(candidate).isOffered() && !offersAnother(service, candidate)) {
                lastOffered = candidate;
            } else {
                choose(candidate);
            }
        }
        if (own && lastOffered != null && !fits()) {
            choose(lastOffered);
        }
        if (!own && chosen.size() - chosenBefore == service.instances().size()) {
            free(serviceKey, Service.ownBytes(serviceKey));
        }
    }

    /** Returns true if the service is known to keep an offered instance without the candidate and the chosen ones. */
    private boolean offersAnother(Service service, Instance candidate) {
        for (Instance other : service.instances().values()) {
            if (readsLeft == 0) {
                return false;
            }
            readsLeft--;
            if (other.leaseId() != candidate.leaseId()
                    && !chosen.containsKey(other.key())
                    && changes.view(other).isOffered()) {
                return true;
            }
        }
        return false;
    }

    private void choose(Instance instance) {
        ServiceKey service = instance.key().service();
        chosen.put(instance.key(), instance);
        addedToService -= service.equals(key.service()) ? 1 : 0;
        addedToNamespace -= isInOwnNamespace(service) ? 1 : 0;
        free(service, instance.spec().heapBytes());
    }

    private void free(ServiceKey service, long bytes) {
        bytesAddedToNamespace -= isInOwnNamespace(service) ? bytes : 0;
        bytesAdded -= bytes;
    }

    private boolean isInOwnNamespace(ServiceKey service) {
        return service.namespace().equals(key.service().namespace());
    }

    /** An exchange that adds nothing may keep using the reserve, so that a drain of the failed zone does not keep a replacement out. */
    private boolean fits() {
        return fitsService()
                && fitsNamespace()
                && (!isNew || catalog.size() - chosen.size() < settings.maxInstances())
                && catalog.quotas().allowsInCluster(bytesAdded, bytesAdded > 0 ? growth : Growth.UPKEEP);
    }

    private boolean fitsService() {
        return !isNew || catalog.sizeOf(key.service()) + addedToService <= settings.maxInstancesPerService();
    }

    private boolean fitsNamespace() {
        String namespace = key.service().namespace();
        return (!isNew
                        || catalog.quotas()
                                .allowsInstances(
                                        namespace, addedToNamespace, addedToNamespace > 0 ? growth : Growth.UPKEEP))
                && catalog.quotas()
                        .allowsBytes(
                                namespace, bytesAddedToNamespace, bytesAddedToNamespace > 0 ? growth : Growth.UPKEEP);
    }
}
