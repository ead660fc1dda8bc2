package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts live and expired leases per zone and for the whole registry, to distinguish a network partition, which affects a whole zone, from
 * the failure of one service.
 *
 * <p>The counts are derived from the catalog and the recent expiries, and updated incrementally.
 * Only leases with a TTL are counted, because the others give no evidence of liveness. A zone is a failure domain, so its counts
 * span all namespaces.
 */
final class ZoneLiveness {
    /** The key under which all instances are counted. It equals the zone of an instance that has no zone. */
    static final String ALL_ZONES = "";

    /** A partition may spare one lease for this many expiries. Steady turnover has about two expiries for each recent registration. */
    private static final int EXPIRIES_PER_SURVIVOR = 10;

    private final SortedMap<String, ZoneCounts> zones = new TreeMap<>();

    /**
     * Updates the live counts after an instance changed. {@code previous} is null if it was added, and {@code now} is null if it was removed.
     */
    void onInstanceChanged(ServiceKey service, @Nullable Instance previous, @Nullable Instance now) {
        String from = zoneIfLive(previous);
        String to = zoneIfLive(now);
        if (Objects.equals(from, to)) {
            return;
        }
        if (from != null) {
            add(from, service, -1, 0, 0);
        }
        if (to != null) {
            add(to, service, 1, 0, 0);
        }
    }

    /** Adds the instances of a service, with one update for each zone. */
    void addAll(ServiceKey service, List<Instance> instances) {
        SortedMap<String, Integer> byZone = new TreeMap<>();
        for (Instance instance : instances) {
            String zone = zoneIfLive(instance);
            if (zone != null) {
                byZone.merge(zone, 1, Integer::sum);
            }
        }
        byZone.forEach((zone, live) -> add(zone, service, live, 0, 0));
    }

    /**
     * Adds a lease expiry to (1), or removes it from (-1), those that count toward a mass expiry and the recorded ones. An expiry stays
     * recorded for a while after it stops counting.
     */
    void addExpiry(RecentLeaseExpiry expiry, int counted, int recorded) {
        add(expiry.zone(), expiry.service(), 0, counted, recorded);
    }

    /**
     * Returns true if a zone appears partitioned: it has more recently expired leases than live ones, at least {@code minExpiries} recorded
     * expiries, and no single service explains them. For the last condition, one unresponsive service is disregarded, and more than half of
     * the others must be unresponsive. If the zone has only one service, the cause cannot be determined and a partition is assumed.
     */
    boolean isUnresponsive(String zone, int minExpiries) {
        ZoneCounts counts = zones.get(zone);
        return counts != null
                && counts.recorded >= minExpiries
                && counts.counted > counts.live
                && (counts.services.size() == 1 || 2 * (counts.unresponsive - 1) > counts.services.size() - 1);
    }

    /**
     * Returns true if two or more services in a zone are unresponsive, and hardly any lease in it was renewed since they failed. This detects
     * a partition while the leases with a longer TTL are still live.
     *
     * @param renewed returns a lazy stream of the instances of a service that were renewed in this zone since the failure
     */
    boolean hasStoppedRenewing(String zone, int minExpiries, Function<ServiceKey, Stream<Instance>> renewed) {
        ZoneCounts counts = zones.get(zone);
        return counts != null && counts.counted >= minExpiries && counts.unresponsive >= 2 && isSilent(zone, renewed);
    }

    /**
     * Returns true if hardly any lease in a zone was renewed, compared with the number of its expiries that count.
     *
     * <p>Renewals are not indexed, so this scans instances until it has found enough renewed ones.
     */
    boolean isSilent(String zone, Function<ServiceKey, Stream<Instance>> renewed) {
        ZoneCounts counts = zones.get(zone);
        if (counts == null) {
            return false;
        }
        long tolerated = counts.counted / EXPIRIES_PER_SURVIVOR;
        for (Map.Entry<ServiceKey, ServiceCounts> service : counts.services.entrySet()) {
            if (service.getValue().live > 0) {
                tolerated -=
                        renewed.apply(service.getKey()).limit(tolerated + 1).count();
            }
            if (tolerated < 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if an instance has a live lease with a TTL, and belongs to the zone. */
    static boolean isLiveIn(String zone, Instance instance) {
        String own = zoneIfLive(instance);
        return own != null && (zone.equals(ALL_ZONES) || zone.equals(own));
    }

    /** Returns the zone of an instance that has a live lease with a TTL, or null for any other instance. */
    private static @Nullable String zoneIfLive(@Nullable Instance instance) {
        return instance == null || instance.expired() || instance.spec().ttlMillis() == InstanceSpec.NO_TTL
                ? null
                : instance.spec().zone();
    }

    private void add(String zone, ServiceKey service, int live, int counted, int recorded) {
        addTo(ALL_ZONES, service, live, counted, recorded);
        if (!zone.equals(ALL_ZONES)) {
            addTo(zone, service, live, counted, recorded);
        }
    }

    private void addTo(String zone, ServiceKey service, int live, int counted, int recorded) {
        ZoneCounts counts = zones.computeIfAbsent(zone, key -> new ZoneCounts());
        counts.recorded += recorded;
        if (live != 0 || counted != 0) {
            counts.add(service, live, counted);
        }
        if (counts.recorded == 0 && counts.services.isEmpty()) {
            zones.remove(zone);
        }
    }

    private static final class ZoneCounts {
        /** The services in the zone that have live instances, or expiries that still count. */
        private final SortedMap<ServiceKey, ServiceCounts> services = new TreeMap<>();

        private long live;
        private long counted;
        private long recorded;
        private int unresponsive;

        private void add(ServiceKey service, int liveDelta, int countedDelta) {
            ServiceCounts serviceCounts = services.computeIfAbsent(service, key -> new ServiceCounts());
            unresponsive -= serviceCounts.isUnresponsive() ? 1 : 0;
            serviceCounts.live += liveDelta;
            serviceCounts.counted += countedDelta;
            unresponsive += serviceCounts.isUnresponsive() ? 1 : 0;
            live += liveDelta;
            counted += countedDelta;
            if (serviceCounts.live == 0 && serviceCounts.counted == 0) {
                services.remove(service);
            }
        }
    }

    /** The numbers of live and recently expired leases of one service in one zone. */
    private static final class ServiceCounts {
        private int live;
        private int counted;

        private boolean isUnresponsive() {
            return counted > live;
        }
    }
}
