package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The leader's index of instances that a critical health check can remove. It orders them by their next evaluation time, and counts the
 * critical ones per zone. Derived from the catalog, so it can be rebuilt. Confined to one thread.
 */
final class CriticalIndex {
    /** Key of the registry-wide counts. It equals the zone of an instance that has no zone. */
    private static final String REGISTRY = "";

    private record Look(InstanceKey key, String zone, long atMillis, long sparedUntilMillis) {
        boolean threatened() {
            return atMillis != Instance.NO_REMOVAL;
        }
    }

    private record Share(long threatened, long all) {}

    private final Map<InstanceKey, Look> byKey = new TreeMap<>();
    private final NavigableSet<Look> byTime =
            new TreeSet<>(Comparator.comparingLong(Look::atMillis).thenComparing(Look::key));
    private final Map<String, Share> places = new TreeMap<>();

    /**
     * Schedules the next evaluation of an instance, replacing any earlier one. {@link Instance#NO_REMOVAL} means that no check is about to
     * remove it.
     */
    void put(Instance instance, long atMillis) {
        Look former = byKey.get(instance.key());
        put(instance, atMillis, former == null || atMillis == Instance.NO_REMOVAL ? 0 : former.sparedUntilMillis());
    }

    /**
     * Defers the evaluation of an instance until the given time. The deferral survives other changes while the instance remains critical.
     */
    void spare(Instance instance, long untilMillis) {
        put(instance, untilMillis, untilMillis);
    }

    private void put(Instance instance, long atMillis, long sparedUntilMillis) {
        remove(instance.key());
        Look look = new Look(
                instance.key(), instance.spec().zone(), Math.max(atMillis, sparedUntilMillis), sparedUntilMillis);
        byKey.put(look.key(), look);
        byTime.add(look);
        count(look, 1);
    }

    void remove(InstanceKey key) {
        Look look = byKey.remove(key);
        if (look != null) {
            byTime.remove(look);
            count(look, -1);
        }
    }

    /** Returns up to {@code limit} instances whose evaluation is due. They remain due until they are rescheduled. */
    List<InstanceKey> due(long nowMillis, int limit) {
        return byTime.stream()
                .takeWhile(look -> look.atMillis() <= nowMillis)
                .limit(limit)
                .map(Look::key)
                .toList();
    }

    /** Returns true if the critical instances in the zone, or in the whole registry, exceed the threshold for a mass expiry. */
    boolean isStorm(String zone, ClusterSettings settings) {
        return placesOf(zone).stream()
                .flatMap(place -> Stream.ofNullable(places.get(place)))
                .anyMatch(share -> share.threatened() >= settings.stormMinLapses()
                        && share.threatened() * 100 > share.all() * settings.stormPercent());
    }

    private void count(Look look, int more) {
        Share change = new Share(look.threatened() ? more : 0, more);
        for (String place : placesOf(look.zone())) {
            places.merge(
                    place,
                    change,
                    (a, b) -> a.all() + b.all() == 0
                            ? null
                            : new Share(a.threatened() + b.threatened(), a.all() + b.all()));
        }
    }

    private static List<String> placesOf(String zone) {
        return zone.equals(REGISTRY) ? List.of(REGISTRY) : List.of(REGISTRY, zone);
    }
}
