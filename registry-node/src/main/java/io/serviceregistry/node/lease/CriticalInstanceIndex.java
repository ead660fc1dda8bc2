package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ClusterSettings;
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
final class CriticalInstanceIndex {
    /** Key of the registry-wide counts. It equals the zone of an instance that has no zone. */
    private static final String ALL_ZONES = "";

    private record Scheduled(InstanceKey key, String zone, long atMillis, long deferUntilMillis) {
        boolean atRisk() {
            return atMillis != Instance.NO_REMOVAL;
        }
    }

    private record Counts(long atRisk, long all) {}

    private final Map<InstanceKey, Scheduled> byKey = new TreeMap<>();
    private final NavigableSet<Scheduled> byTime =
            new TreeSet<>(Comparator.comparingLong(Scheduled::atMillis).thenComparing(Scheduled::key));
    private final Map<String, Counts> byScope = new TreeMap<>();

    /**
     * Schedules the next evaluation of an instance, replacing any earlier one. {@link Instance#NO_REMOVAL} means that no check is about to
     * remove it.
     */
    void put(Instance instance, long atMillis) {
        Scheduled former = byKey.get(instance.key());
        put(instance, atMillis, former == null || atMillis == Instance.NO_REMOVAL ? 0 : former.deferUntilMillis());
    }

    /**
     * Defers the evaluation of an instance until the given time. The deferral survives other changes while the instance remains critical.
     */
    void defer(Instance instance, long untilMillis) {
        put(instance, untilMillis, untilMillis);
    }

    private void put(Instance instance, long atMillis, long deferUntilMillis) {
        remove(instance.key());
        Scheduled scheduled = new Scheduled(
                instance.key(), instance.spec().zone(), Math.max(atMillis, deferUntilMillis), deferUntilMillis);
        byKey.put(scheduled.key(), scheduled);
        byTime.add(scheduled);
        count(scheduled, 1);
    }

    void remove(InstanceKey key) {
        Scheduled scheduled = byKey.remove(key);
        if (scheduled != null) {
            byTime.remove(scheduled);
            count(scheduled, -1);
        }
    }

    /** Returns up to {@code limit} instances whose evaluation is due. They remain due until they are rescheduled. */
    List<InstanceKey> due(long nowMillis, int limit) {
        return byTime.stream()
                .takeWhile(scheduled -> scheduled.atMillis() <= nowMillis)
                .limit(limit)
                .map(Scheduled::key)
                .toList();
    }

    /** Returns true if the critical instances in the zone, or in the whole registry, exceed the threshold for a mass expiry. */
    boolean isMassFailure(String zone, ClusterSettings settings) {
        return scopesOf(zone).stream()
                .flatMap(scope -> Stream.ofNullable(byScope.get(scope)))
                .anyMatch(counts -> counts.atRisk() >= settings.massExpiryMinLeases()
                        && counts.atRisk() * 100 > counts.all() * settings.massExpiryPercent());
    }

    private void count(Scheduled scheduled, int delta) {
        Counts change = new Counts(scheduled.atRisk() ? delta : 0, delta);
        for (String scope : scopesOf(scheduled.zone())) {
            byScope.merge(
                    scope,
                    change,
                    (a, b) -> a.all() + b.all() == 0 ? null : new Counts(a.atRisk() + b.atRisk(), a.all() + b.all()));
        }
    }

    private static List<String> scopesOf(String zone) {
        return zone.equals(ALL_ZONES) ? List.of(ALL_ZONES) : List.of(ALL_ZONES, zone);
    }
}
