package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.ServiceKey;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts live and expired leases per zone and for the whole registry, to distinguish a network partition, which affects a whole zone, from
 * the failure of one service.
 *
 * <p>The counts are derived from the catalog and the recent expiries, and updated incrementally, so checking a zone does not scan its
 * instances. Only leases with a TTL are counted, because the others give no evidence of liveness. A zone is a failure domain, so its counts
 * span all namespaces.
 */
final class Places {
    /** The key under which all instances are counted. It equals the zone of an instance that has no zone. */
    static final String REGISTRY = "";

    private final SortedMap<String, Place> places = new TreeMap<>();

    /**
     * Updates the live counts after an instance changed. {@code former} is null if it was added, and {@code now} is null if it was removed.
     */
    void moved(ServiceKey service, @Nullable Instance former, @Nullable Instance now) {
        String from = zoneHeard(former);
        String to = zoneHeard(now);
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
            String zone = zoneHeard(instance);
            if (zone != null) {
                byZone.merge(zone, 1, Integer::sum);
            }
        }
        byZone.forEach((zone, living) -> add(zone, service, living, 0, 0));
    }

    /** Adds a lease expiry to (1), or removes it from (-1), those that count toward a mass expiry. */
    void counted(Lapse lapse, int more) {
        add(lapse.zone(), lapse.service(), 0, more, 0);
    }

    /**
     * Adds a lease expiry to (1), or removes it from (-1), the recorded ones. An expiry stays recorded for a while after it stops counting.
     */
    void remembered(Lapse lapse, int more) {
        add(lapse.zone(), lapse.service(), 0, 0, more);
    }

    /**
     * Returns true if a zone appears partitioned: it has more recently expired leases than live ones, at least {@code minLapses} recorded
     * expiries, and no single service explains them. For the last condition, one unresponsive service is disregarded, and more than half of
     * the others must be unresponsive. If the zone has only one service, the cause cannot be determined and a partition is assumed.
     */
    boolean isSilent(String zone, int minLapses) {
        Place place = places.get(zone);
        return place != null
                && place.remembered >= minLapses
                && place.counted > place.living
                && (place.services.size() == 1 || 2 * (place.silent - 1) > place.services.size() - 1);
    }

    /** Returns the zone of an instance that has a live lease with a TTL, or null for any other instance. */
    private static @Nullable String zoneHeard(@Nullable Instance instance) {
        return instance == null || instance.lapsed() || instance.spec().ttlMillis() == InstanceSpec.NO_TTL
                ? null
                : instance.spec().zone();
    }

    private void add(String zone, ServiceKey service, int living, int counted, int remembered) {
        addTo(REGISTRY, service, living, counted, remembered);
        if (!zone.equals(REGISTRY)) {
            addTo(zone, service, living, counted, remembered);
        }
    }

    private void addTo(String zone, ServiceKey service, int living, int counted, int remembered) {
        Place place = places.computeIfAbsent(zone, key -> new Place());
        place.remembered += remembered;
        if (living != 0 || counted != 0) {
            place.add(service, living, counted);
        }
        if (place.remembered == 0 && place.services.isEmpty()) {
            places.remove(zone);
        }
    }

    private static final class Place {
        /** The services in the zone that have live instances, or expiries that still count. */
        private final SortedMap<ServiceKey, Share> services = new TreeMap<>();

        private long living;
        private long counted;
        private long remembered;
        private int silent;

        private void add(ServiceKey service, int moreLiving, int moreCounted) {
            Share share = services.computeIfAbsent(service, key -> new Share());
            silent -= share.isSilent() ? 1 : 0;
            share.living += moreLiving;
            share.counted += moreCounted;
            silent += share.isSilent() ? 1 : 0;
            living += moreLiving;
            counted += moreCounted;
            if (share.living == 0 && share.counted == 0) {
                services.remove(service);
            }
        }
    }

    /** The numbers of live and recently expired leases of one service in one zone. */
    private static final class Share {
        private int living;
        private int counted;

        private boolean isSilent() {
            return counted > living;
        }
    }
}
