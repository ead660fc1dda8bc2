package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the expired instances whose address another service has newly registered, so that self-preservation does not send callers there.
 *
 * <p>An index of all addresses would add a tenth to the heap of the catalog. So the indexes exist only around self-preservation, and load
 * what a query needs: the registrations since the failure, and the services that registered a matching address. No result depends on how much
 * is loaded, so all nodes agree even if one has restarted.
 */
final class ReusedEndpoints {
    private static final long NOT_LOADED = Long.MAX_VALUE;

    /** How long unused indexes are kept without self-preservation, so that the batches of one mass expiry load them only once. */
    private static final long KEEP_MILLIS = 60_000;

    private static final Comparator<Use> BY_TIME = Comparator.comparingLong(Use::address)
            .thenComparingLong(Use::sinceMillis)
            .thenComparingLong(Use::leaseId);
    private static final Comparator<Use> BY_SERVICE =
            Comparator.comparingLong(Use::address).thenComparing(Use::service).thenComparing(BY_TIME);

    /** The use of an address, given as its hash, by the instance with a lease. */
    private record Use(long address, ServiceKey service, long sinceMillis, long leaseId) {}

    private final InstanceCatalog catalog;
    private final LeaseTable leases;

    /** The uses of all instances with a lease id of at least {@link #lowestRecentLeaseId}. */
    private final NavigableSet<Use> recent = new TreeSet<>(BY_TIME);

    /** The uses of all instances of {@link #loadedServices}. */
    private final NavigableSet<Use> byService = new TreeSet<>(BY_SERVICE);

    /** The uses of all instances that self-preservation retains. */
    private final NavigableSet<Use> retained = new TreeSet<>(BY_TIME);

    private final SortedSet<ServiceKey> loadedServices = new TreeSet<>();
    private long lowestRecentLeaseId = NOT_LOADED;
    private long neededAtMillis;

    ReusedEndpoints(InstanceCatalog catalog, LeaseTable leases) {
        this.catalog = catalog;
        this.leases = leases;
    }

    /** Must be called after an instance was registered. */
    void onAdded(Instance instance) {
        if (instance.leaseId() >= lowestRecentLeaseId) {
            recent.addAll(usesOf(instance));
        }
        if (loadedServices.contains(instance.key().service())) {
            byService.addAll(usesOf(instance));
        }
    }

    /** Must be called when an instance is replaced, deregistered or removed. */
    void onRemoved(Instance instance) {
        if (!recent.isEmpty() || !byService.isEmpty() || !retained.isEmpty()) {
            for (Use use : usesOf(instance)) {
                recent.remove(use);
                byService.remove(use);
                retained.remove(use);
            }
        }
    }

    /** Must be called when self-preservation starts to retain an instance. */
    void onRetained(Instance instance) {
        retained.addAll(usesOf(instance));
    }

    /** Must be called when self-preservation stops retaining an instance that stays registered. */
    void onReleased(Instance instance) {
        if (!retained.isEmpty()) {
            usesOf(instance).forEach(retained::remove);
        }
    }

    /** Frees the indexes unless they were needed recently. Must be called only while no service is in self-preservation. */
    void freeIfUnused(long nowMillis) {
        if (nowMillis - neededAtMillis >= KEEP_MILLIS) {
            recent.clear();
            byService.clear();
            loadedServices.clear();
            lowestRecentLeaseId = NOT_LOADED;
        }
    }

    /**
     * Returns true if the latest registrant of one of an expired instance's addresses belongs to a service that got this address only after
     * the instance's last renewal. The registrant must also have outlived the instance, because a process may register a second service just
     * before it is partitioned.
     */
    boolean isReused(Instance expired, long nowMillis) {
        neededAtMillis = nowMillis;
        long renewedAtMillis = lastContactMillis(expired.leaseId());
        long overdueAtMillis = renewedAtMillis + expired.spec().ttlMillis() / 2;
        loadRegistrationsAfter(renewedAtMillis);
        for (Use own : usesOf(expired)) {
            Use latest = recent.floor(new Use(own.address(), own.service(), Long.MAX_VALUE, Long.MAX_VALUE));
            if (latest != null
                    && latest.address() == own.address()
                    && latest.sinceMillis() > renewedAtMillis
                    && lastContactMillis(latest.leaseId()) > overdueAtMillis
                    && firstOfItsService(latest).sinceMillis() > renewedAtMillis) {
                return true;
            }
        }
        return false;
    }

    /** Returns the retained instances at an address that a registration has just given to its service. */
    Collection<Instance> displacedBy(Instance registered) {
        if (retained.isEmpty() || registered.endpointAgeMillis() != 0) {
            return List.of();
        }
        SortedMap<Long, Instance> displaced = new TreeMap<>();
        for (Use use : usesOf(registered)) {
            SortedSet<Use> there = retained.subSet(
                    new Use(use.address(), use.service(), Long.MIN_VALUE, Long.MIN_VALUE),
                    new Use(use.address(), use.service(), Long.MAX_VALUE, Long.MAX_VALUE));
            if (!there.isEmpty() && firstOfItsService(use).leaseId() == use.leaseId()) {
                there.forEach(other -> displaced.put(other.leaseId(), instanceOf(other.leaseId())));
            }
        }
        return displaced.values();
    }

    /** Lease ids rise with the time of registration, so the newest registrations are at the end of the lease table. */
    private void loadRegistrationsAfter(long millis) {
        lowestRecentLeaseId = Math.min(lowestRecentLeaseId, leases.nextId());
        for (Lease lease = leases.leases().lower(lowestRecentLeaseId);
                lease != null;
                lease = leases.leases().lower(lowestRecentLeaseId)) {
            if (lease.owner() instanceof InstanceKey) {
                Instance instance = instanceOf(lease.id());
                if (instance.registeredAtMillis() <= millis) {
                    return;
                }
                recent.addAll(usesOf(instance));
            }
            lowestRecentLeaseId = lease.id();
        }
    }

    private Use firstOfItsService(Use use) {
        if (loadedServices.add(use.service())) {
            Objects.requireNonNull(catalog.find(use.service()))
                    .instances()
                    .values()
                    .forEach(instance -> byService.addAll(usesOf(instance)));
        }
        return Objects.requireNonNull(
                byService.ceiling(new Use(use.address(), use.service(), Long.MIN_VALUE, Long.MIN_VALUE)));
    }

    private long lastContactMillis(long leaseId) {
        Lease lease = Objects.requireNonNull(leases.find(leaseId));
        return lease.ttlMillis() == Lease.NO_TTL
                ? instanceOf(leaseId).registeredAtMillis()
                : lease.deadlineMillis() - lease.ttlMillis();
    }

    private Instance instanceOf(long leaseId) {
        return Objects.requireNonNull(catalog.find(InstanceKey.ownerOf(Objects.requireNonNull(leases.find(leaseId)))));
    }

    private static List<Use> usesOf(Instance instance) {
        long sinceMillis = instance.registeredAtMillis() - instance.endpointAgeMillis();
        List<Use> uses = new ArrayList<>();
        for (String address : EndpointAddresses.of(instance.spec())) {
            uses.add(new Use(
                    new Fingerprint(0).add(address).value(),
                    instance.key().service(),
                    sinceMillis,
                    instance.leaseId()));
        }
        return uses;
    }
}
