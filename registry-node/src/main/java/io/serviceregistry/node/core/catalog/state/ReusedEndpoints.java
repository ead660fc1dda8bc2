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
 * is loaded, so all nodes agree even if one has restarted. An instance that cannot be checked within the limits stays retained.
 */
final class ReusedEndpoints {
    private static final long NOT_LOADED = Long.MAX_VALUE;

    /** How long unused indexes are kept without self-preservation, so that the batches of one mass expiry load them only once. */
    private static final long KEEP_MILLIS = 60_000;

    /** How many of the newest lease ids are searched for a registration that preceded an expiry. */
    private static final long RECENT_LEASE_IDS = 50_000;

    /** The maximum total size of the services that one command consults, whether or not they are loaded already. */
    private static final int BUDGET_INSTANCES = 100_000;

    /** An address with more retained instances counts as shared, so that a registration need not visit them all. */
    private static final int MAX_RETAINED_AT_ADDRESS = 100;

    private static final Comparator<Use> BY_TIME = Comparator.comparingLong(Use::address)
            .thenComparingLong(Use::sinceMillis)
            .thenComparingLong(Use::leaseId);
    private static final Comparator<Use> BY_SERVICE =
            Comparator.comparingLong(Use::address).thenComparing(Use::service).thenComparing(BY_TIME);

    /** The use of an address, given as its hash, by the instance with a lease. */
    private record Use(long address, ServiceKey service, long sinceMillis, long leaseId) {
        Use lowerBound() {
            return new Use(address, service, Long.MIN_VALUE, Long.MIN_VALUE);
        }

        Use upperBound() {
            return new Use(address, service, Long.MAX_VALUE, Long.MAX_VALUE);
        }
    }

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

    // The services that the current command has consulted, and their total size.
    private final SortedSet<ServiceKey> consulted = new TreeSet<>();
    private int consultedInstances;

    ReusedEndpoints(InstanceCatalog catalog, LeaseTable leases) {
        this.catalog = catalog;
        this.leases = leases;
    }

    /** Must be called after an instance was registered. */
    void onAdded(Instance instance) {
        if (instance.leaseId() >= lowestRecentLeaseId) {
            recent.addAll(usesOf(instance));
            trimRecent();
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

    /** Must be called before the first query of a command. */
    void resetBudget() {
        consulted.clear();
        consultedInstances = 0;
    }

    /**
     * Returns true if the latest registrant of one of an expired instance's addresses belongs to a service that got this address only after
     * the instance's last renewal. The registrant must also have outlived the instance, because a process may register a second service just
     * before it is partitioned. An address that several instances of the expired service share is no evidence.
     */
    boolean isReused(Instance expired, long nowMillis) {
        neededAtMillis = nowMillis;
        long renewedAtMillis = lastContactMillis(expired.leaseId());
        long overdueAtMillis = renewedAtMillis + expired.spec().ttlMillis() / 2;
        loadRegistrationsAfter(renewedAtMillis);
        for (Use own : usesOf(expired)) {
            Use latest = recent.floor(own.upperBound());
            if (latest != null
                    && latest.address() == own.address()
                    && latest.sinceMillis() > renewedAtMillis
                    && lastContactMillis(latest.leaseId()) > overdueAtMillis
                    && isAloneInItsService(own)
                    && consult(latest.service())
                    && sameServiceAndAddress(latest).first().sinceMillis() > renewedAtMillis) {
                return true;
            }
        }
        return false;
    }

    /** Returns the retained instances at an address that a registration has just given to its service, unless their own service shares it. */
    Collection<Instance> displacedBy(Instance registered) {
        if (retained.isEmpty() || registered.endpointAgeMillis() != 0) {
            return List.of();
        }
        resetBudget();
        SortedMap<Long, Instance> displaced = new TreeMap<>();
        for (Use use : usesOf(registered)) {
            List<Use> there = retained.subSet(use.lowerBound(), use.upperBound()).stream()
                    .limit(MAX_RETAINED_AT_ADDRESS + 1L)
                    .toList();
            if (!there.isEmpty() && there.size() <= MAX_RETAINED_AT_ADDRESS && isAloneInItsService(use)) {
                for (Use other : there) {
                    if (isAloneInItsService(other)) {
                        displaced.put(other.leaseId(), instanceOf(other.leaseId()));
                    }
                }
            }
        }
        return displaced.values();
    }

    /** Lease ids rise with the time of registration, so the newest registrations are at the end of the lease table. */
    private void loadRegistrationsAfter(long millis) {
        lowestRecentLeaseId = Math.min(lowestRecentLeaseId, leases.nextId());
        trimRecent();
        for (Lease lease = leases.leases().lower(lowestRecentLeaseId);
                lease != null && lease.id() >= leases.nextId() - RECENT_LEASE_IDS;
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

    private void trimRecent() {
        long oldestId = leases.nextId() - RECENT_LEASE_IDS;
        if (oldestId <= lowestRecentLeaseId) {
            return;
        }
        for (Lease lease = leases.leases().lower(oldestId);
                lease != null && lease.id() >= lowestRecentLeaseId;
                lease = leases.leases().lower(lease.id())) {
            if (lease.owner() instanceof InstanceKey) {
                usesOf(instanceOf(lease.id())).forEach(recent::remove);
            }
        }
        lowestRecentLeaseId = oldestId;
    }

    /** Returns false if another instance of the service has the address, or if the service exceeds the budget. */
    private boolean isAloneInItsService(Use use) {
        if (!consult(use.service())) {
            return false;
        }
        SortedSet<Use> uses = sameServiceAndAddress(use);
        return uses.first().leaseId() == uses.last().leaseId();
    }

    /** Charges a service to the budget of the command, once, and loads it. Returns false if it does not fit. */
    private boolean consult(ServiceKey service) {
        if (consulted.contains(service)) {
            return true;
        }
        int size = catalog.sizeOf(service);
        if (size > BUDGET_INSTANCES - consultedInstances) {
            return false;
        }
        consulted.add(service);
        consultedInstances += size;
        if (loadedServices.add(service)) {
            Objects.requireNonNull(catalog.find(service))
                    .instances()
                    .values()
                    .forEach(instance -> byService.addAll(usesOf(instance)));
        }
        return true;
    }

    /** The service must have been consulted. */
    private SortedSet<Use> sameServiceAndAddress(Use use) {
        return byService.subSet(use.lowerBound(), use.upperBound());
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
