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
 * How much of each place has fallen silent: of each zone, and of the whole registry. A cut silences a place, a death one service.
 *
 * <p>Derived from the catalog and the lapses, and kept up to date with them, so that to judge a place costs no look at its instances.
 * Only leases with a TTL are counted: the others say nothing, whether their holders live or not. A zone is a failure domain, so it is one
 * place for all namespaces.
 */
final class Places {
    /** The place that every instance is in; as a zone it means none. */
    static final String REGISTRY = "";

    private final SortedMap<String, Place> places = new TreeMap<>();

    /** An instance of a service has taken the place of its former self; null where it was not, or is not any more. */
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

    /** A lapse counts from now on (1), or no more (-1). */
    void counted(Lapse lapse, int more) {
        add(lapse.zone(), lapse.service(), 0, more, 0);
    }

    /** A lapse is remembered from now on (1), or forgotten (-1); for a time it is remembered and does not count. */
    void remembered(Lapse lapse, int more) {
        add(lapse.zone(), lapse.service(), 0, 0, more);
    }

    /**
     * True when a place has fallen silent: more leases lapsed there than are alive, and at least so many are remembered, and that is not the
     * doing of one service. So one is set aside, and of the others more than half are silent. A service alone in its place cannot show
     * which it was, and is believed.
     */
    boolean isSilent(String zone, int minLapses) {
        Place place = places.get(zone);
        return place != null
                && place.remembered >= minLapses
                && place.counted > place.living
                && (place.services.size() == 1 || 2 * (place.silent - 1) > place.services.size() - 1);
    }

    /** Where a lease is alive that would lapse if its holder were not heard; null when there is none. */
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
        /** Those that have living instances or lapses that count. */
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

    /** What a service has in a place. */
    private static final class Share {
        private int living;
        private int counted;

        private boolean isSilent() {
            return counted > living;
        }
    }
}
