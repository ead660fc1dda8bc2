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
 * The instances that a check may remove, on the leader only: when to look at the threatened ones, and how many of a place they are.
 * Derived from the catalog, so losing it costs a rebuild. Confined to one thread.
 */
final class CriticalIndex {
    /** The place that every instance is in; as a zone it means none. */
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

    /** Plans the one next look at an instance; {@link Instance#NO_REMOVAL} counts it as one that no check threatens. */
    void put(Instance instance, long atMillis) {
        Look former = byKey.get(instance.key());
        put(instance, atMillis, former == null || atMillis == Instance.NO_REMOVAL ? 0 : former.sparedUntilMillis());
    }

    /** Plans no look at an instance before a time, whatever else changes while it is threatened. */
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

    /** Those whose time has come, at most so many. They stay due until they are put again. */
    List<InstanceKey> due(long nowMillis, int limit) {
        return byTime.stream()
                .takeWhile(look -> look.atMillis() <= nowMillis)
                .limit(limit)
                .map(Look::key)
                .toList();
    }

    /** True when so many are threatened in a zone, or in the registry, that lapses of that share would be a storm. */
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
