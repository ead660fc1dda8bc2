package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.model.ServiceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.TreePMap;

/**
 * Puts a service into self-preservation if too many of its leases expire at once, because a network or registry failure is then more likely
 * than the failure of all those instances.
 *
 * <p>An expiry counts toward a mass expiry for one TTL. During self-preservation, none of the service's recorded expiries is discarded,
 * queries for healthy instances still return those instances, and no instance of the service is removed. Instances that expired long before
 * stay excluded.
 *
 * <p>From {@link io.serviceregistry.node.core.model.FeatureLevel#SILENT_PLACES}, {@link Places} distinguishes a partition from a service
 * failure, and {@link Loss} determines whether a service needs self-preservation. A partition shows only gradually, as leases with
 * different TTLs expire. So an expiry stays recorded after it stops counting, and a service with a short TTL is preserved along with the
 * others.
 *
 * <p>The expiries and the preserved services are replicated. Counts and queues are derived from them, and are the same after a restart.
 */
final class StormGovernor {
    /** How long an expiry stays recorded after it stops counting, if partition detection is active. Longer than most TTLs. */
    static final long MEMORY_MILLIS = 60_000;

    private static final int LAPSE = 6;
    private static final int HOLD = 7;
    private static final Comparator<Lapse> BY_END =
            Comparator.comparingLong(Lapse::countsUntilMillis).thenComparingLong(Lapse::leaseId);

    private final Table<Long, Lapse> lapses;
    private final Table<ServiceKey, Hold> holds;
    private final SortedMap<ServiceKey, Count> counts = new TreeMap<>();

    /** The expiries that still count toward a mass expiry, ordered by when they stop counting. Excludes services in self-preservation. */
    private final NavigableSet<Lapse> byEnd = new TreeSet<>(BY_END);

    /** The expiries that no longer count toward a mass expiry, but are still recorded. */
    private final NavigableSet<Lapse> past = new TreeSet<>(BY_END);

    private final Places places;

    StormGovernor(TreePMap<Long, Lapse> lapses, TreePMap<ServiceKey, Hold> holds, Places places, long nowMillis) {
        this.lapses = new Table<>(LAPSE, lapses);
        this.holds = new Table<>(HOLD, holds);
        this.places = places;
        lapses.values().forEach(lapse -> count(lapse, nowMillis));
    }

    /** Returns true if the service is in self-preservation. */
    boolean holds(ServiceKey service) {
        return holds.find(service) != null;
    }

    /** Returns true if the instance has expired and self-preservation is retaining it. */
    boolean keeps(Instance instance) {
        return instance.lapsed()
                && lapses.find(instance.leaseId()) != null
                && holds(instance.key().service());
    }

    /** Records the expiry of a lease whose instance is in the given zone. */
    void lapsed(Lease lease, String zone, long nowMillis) {
        Lapse lapse = new Lapse(lease.id(), lease.key().service(), nowMillis + lease.ttlMillis(), false, zone);
        lapses.put(lapse.leaseId(), lapse);
        count(lapse, nowMillis);
    }

    /** Records that the registry removed an expired instance. Its expiry still counts toward a mass expiry. */
    void removed(long leaseId) {
        Lapse lapse = lapses.find(leaseId);
        Count count = lapse == null ? null : counts.get(lapse.service());
        if (lapse == null || count == null || lapse.removed()) {
            return;
        }
        Lapse ofOneGone = new Lapse(leaseId, lapse.service(), lapse.countsUntilMillis(), true, lapse.zone());
        lapses.put(leaseId, ofOneGone);
        count.lapses.put(leaseId, ofOneGone);
        count.removed++;
        if (byEnd.remove(lapse)) {
            byEnd.add(ofOneGone);
        } else if (past.remove(lapse)) {
            past.add(ofOneGone);
        }
    }

    /**
     * Discards the expiry of a lease that was renewed, replaced or deregistered. Ends self-preservation if this was the service's last
     * retained instance.
     */
    void recovered(long leaseId) {
        Lapse lapse = lapses.find(leaseId);
        if (lapse != null) {
            forget(lapse);
            Count count = counts.get(lapse.service());
            if (count == null || count.standing() == 0) {
                release(lapse.service());
            }
        }
    }

    /** Stops counting the expiries whose counting period has ended by the given registry time. */
    void age(long nowMillis) {
        while (!byEnd.isEmpty() && byEnd.first().countsUntilMillis() <= nowMillis) {
            Lapse over = byEnd.first();
            byEnd.remove(over);
            past.add(over);
            places.counted(over, -1);
        }
    }

    /** Discards the expiries that stopped counting at least {@code memoryMillis} ago. */
    void forgetOld(long nowMillis, long memoryMillis) {
        while (!past.isEmpty() && past.first().countsUntilMillis() + memoryMillis <= nowMillis) {
            forget(past.first());
        }
    }

    /**
     * Returns the services that are not in self-preservation and have a recorded expiry of a still registered instance in one of the zones.
     */
    SortedSet<ServiceKey> strickenIn(SortedSet<String> zones) {
        boolean everywhere = zones.contains(Places.REGISTRY);
        SortedSet<ServiceKey> stricken = new TreeSet<>();
        for (NavigableSet<Lapse> queue : List.of(byEnd, past)) {
            for (Lapse lapse : queue) {
                if (!lapse.removed() && (everywhere || zones.contains(lapse.zone()))) {
                    stricken.add(lapse.service());
                }
            }
        }
        return stricken;
    }

    /** Returns true if enough of a service's leases have expired to start self-preservation, given its current number of instances. */
    boolean isStorm(ServiceKey service, int instances, ClusterSettings settings) {
        Count count = counts.get(service);
        if (count == null) {
            return false;
        }
        long all = (long) instances + count.removed;
        long lapsed = count.lapses.size();
        return lapsed >= settings.stormMinLapses() && lapsed * 100 > all * settings.stormPercent();
    }

    /** Returns the recorded lease expiries of a service, including those that no longer count. */
    List<Lapse> lapsesOf(ServiceKey service) {
        Count count = counts.get(service);
        return count == null ? List.of() : List.copyOf(count.lapses.values());
    }

    /** Starts self-preservation for a service. All its recorded expiries count until self-preservation ends. */
    void hold(Hold hold) {
        holds.put(hold.service(), hold);
        for (Lapse lapse : lapsesOf(hold.service())) {
            byEnd.remove(lapse);
            if (past.remove(lapse)) {
                places.counted(lapse, 1);
            }
        }
    }

    /** Returns true if the service is in self-preservation and has enough live instances to leave it. */
    boolean hasEnough(Service service) {
        Hold hold = holds.find(service.key());
        return hold != null
                && hold.enough() != Hold.ALL
                && service.instances().size() - service.lapsed() >= hold.enough();
    }

    /** Ends self-preservation for a service, and discards its recorded expiries. */
    void release(ServiceKey service) {
        if (holds(service)) {
            lapsesOf(service).forEach(this::forget);
            holds.remove(service);
        }
    }

    /** Returns the services whose self-preservation has reached its maximum duration. */
    List<ServiceKey> due(long nowMillis) {
        List<ServiceKey> due = new ArrayList<>();
        for (Hold hold : holds.map().values()) {
            if (hold.untilMillis() <= nowMillis) {
                due.add(hold.service());
            }
        }
        return due;
    }

    TreePMap<Long, Lapse> lapses() {
        return lapses.map();
    }

    TreePMap<ServiceKey, Hold> holds() {
        return holds.map();
    }

    long sum() {
        return lapses.sum() + holds.sum();
    }

    private void count(Lapse lapse, long nowMillis) {
        Count count = counts.computeIfAbsent(lapse.service(), service -> new Count());
        count.lapses.put(lapse.leaseId(), lapse);
        count.removed += lapse.removed() ? 1 : 0;
        places.remembered(lapse, 1);
        boolean held = holds(lapse.service());
        if (held || lapse.countsUntilMillis() > nowMillis) {
            places.counted(lapse, 1);
        }
        if (!held) {
            (lapse.countsUntilMillis() > nowMillis ? byEnd : past).add(lapse);
        }
    }

    private void forget(Lapse lapse) {
        lapses.remove(lapse.leaseId());
        byEnd.remove(lapse);
        places.remembered(lapse, -1);
        if (!past.remove(lapse)) {
            places.counted(lapse, -1);
        }
        Count count = counts.get(lapse.service());
        if (count != null) {
            count.lapses.remove(lapse.leaseId());
            count.removed -= lapse.removed() ? 1 : 0;
            if (count.lapses.isEmpty()) {
                counts.remove(lapse.service());
            }
        }
    }

    /** The recorded expiries of one service by lease id, and how many of their instances have been removed. */
    private static final class Count {
        private final SortedMap<Long, Lapse> lapses = new TreeMap<>();
        private int removed;

        private int standing() {
            return lapses.size() - removed;
        }
    }
}
