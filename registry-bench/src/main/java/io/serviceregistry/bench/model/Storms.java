package io.serviceregistry.bench.model;

import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Models self-preservation after a mass lease expiry, as specified in docs/model.md. Computes every count by scanning the whole state. */
final class Storms {
    /** The feature level from which self-preservation requires a whole zone, or the whole registry, to be unresponsive. */
    private static final int SILENT_PLACES = 3;

    private static final long MEMORY_MILLIS = 60_000;

    private final State state;

    Storms(State state) {
        this.state = state;
    }

    boolean holds(ServiceName service) {
        return state.holds.containsKey(service);
    }

    /** Returns true if self-preservation retains the instance of an expired lease. */
    boolean keeps(long leaseId, ServiceName service) {
        return state.lapses.containsKey(leaseId) && holds(service);
    }

    boolean judgesPlaces() {
        return state.level >= SILENT_PLACES;
    }

    void forgetOld() {
        long memoryMillis = judgesPlaces() ? MEMORY_MILLIS : 0;
        state.lapses
                .values()
                .removeIf(lapse -> lapse.getCountsUntilMillis() + memoryMillis <= state.nowMillis
                        && !holds(State.serviceOf(lapse)));
    }

    void lapsed(LeaseRecord lease, String zone) {
        state.lapses.put(
                lease.getLeaseId(),
                LapseRecord.newBuilder()
                        .setZone(judgesPlaces() ? zone : "")
                        .setLeaseId(lease.getLeaseId())
                        .setNamespace(lease.getKey().getNamespace())
                        .setService(lease.getKey().getService())
                        .setCountsUntilMillis(state.nowMillis + lease.getTtlMillis())
                        .build());
    }

    void removed(long leaseId) {
        state.lapses.computeIfPresent(
                leaseId, (id, lapse) -> lapse.toBuilder().setRemoved(true).build());
    }

    void recovered(long leaseId) {
        LapseRecord lapse = state.lapses.remove(leaseId);
        if (lapse != null) {
            ServiceName service = State.serviceOf(lapse);
            if (of(service).stream().allMatch(LapseRecord::getRemoved)) {
                release(service);
            }
        }
    }

    boolean isStorm(ServiceName service) {
        List<LapseRecord> lapses = of(service);
        long removed = lapses.stream().filter(LapseRecord::getRemoved).count();
        return lapses.size() >= state.settings.getStormMinLapses()
                && 100L * lapses.size() > (state.sizeOf(service) + removed) * state.settings.getStormPercent();
    }

    void hold(ServiceName service, long enough) {
        state.holds.put(
                service,
                HoldRecord.newBuilder()
                        .setEnough(enough)
                        .setNamespace(service.namespace())
                        .setService(service.service())
                        .setUntilMillis(state.nowMillis + state.settings.getMaxHoldMillis())
                        .build());
    }

    /** Returns true if a service in self-preservation has reached the number of live instances that ends it. */
    boolean hasEnough(ServiceName service) {
        HoldRecord hold = state.holds.get(service);
        return hold != null && hold.getEnough() != 0 && living(service).count() >= hold.getEnough();
    }

    void release(ServiceName service) {
        if (holds(service)) {
            state.holds.remove(service);
            state.lapses.values().removeIf(lapse -> State.serviceOf(lapse).equals(service));
        }
    }

    List<ServiceName> due() {
        return state.holds.values().stream()
                .filter(hold -> hold.getUntilMillis() <= state.nowMillis)
                .map(State::serviceOf)
                .toList();
    }

    /** Returns the recorded lease expiries of a service. */
    List<LapseRecord> of(ServiceName service) {
        return state.lapses.values().stream()
                .filter(lapse -> State.serviceOf(lapse).equals(service))
                .toList();
    }

    /**
     * Returns the services not yet in self-preservation that still have an expired instance in an unresponsive zone among {@code zones}, or
     * anywhere if the whole registry is unresponsive.
     */
    SortedSet<ServiceName> strickenIn(SortedSet<String> zones) {
        boolean everywhere = isSilent("");
        Set<String> silent = zones.stream().filter(this::isSilent).collect(Collectors.toSet());
        return state.lapses.values().stream()
                .filter(lapse -> everywhere || silent.contains(lapse.getZone()))
                .filter(lapse -> !lapse.getRemoved() && !holds(State.serviceOf(lapse)))
                .map(State::serviceOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the number of live instances that a service needs to avoid self-preservation, or 0 if it already has that many. */
    long enough(ServiceName service) {
        List<LapseRecord> lapses = of(service);
        long silentSince = lapses.stream()
                .filter(lapse -> !lapse.getRemoved())
                .map(lapse -> state.leases.get(lapse.getLeaseId()))
                .mapToLong(lease -> lease.getDeadlineMillis() - lease.getTtlMillis())
                .min()
                .orElseThrow();
        long newcomers = living(service)
                .filter(instance -> instance.getRegisteredAtMillis() > silentSince)
                .count();
        long living = living(service).count();
        long had = lapses.size() + living - newcomers;
        long left = 100L - state.settings.getStormPercent();
        return 100 * living < left * had ? (left * had + 99) / 100 : 0;
    }

    /** Returns true if most leases in a zone, and in most of its services, have expired. An empty zone name means the whole registry. */
    private boolean isSilent(String zone) {
        Map<ServiceName, Long> lapses = state.lapses.values().stream()
                .filter(lapse -> lapse.getCountsUntilMillis() > state.nowMillis || holds(State.serviceOf(lapse)))
                .filter(lapse -> zone.isEmpty() || lapse.getZone().equals(zone))
                .collect(Collectors.groupingBy(State::serviceOf, Collectors.counting()));
        Map<ServiceName, Long> living = state.services.keySet().stream()
                .flatMap(this::living)
                .filter(instance -> instance.getSpec().getTtlMillis() != 0)
                .filter(instance ->
                        zone.isEmpty() || instance.getSpec().getZone().equals(zone))
                .collect(Collectors.groupingBy(
                        instance -> InstanceName.of(instance.getSpec().getKey()).service(), Collectors.counting()));
        Set<ServiceName> services = new TreeSet<>(lapses.keySet());
        services.addAll(living.keySet());
        long silent = lapses.entrySet().stream()
                .filter(service -> service.getValue() > living.getOrDefault(service.getKey(), 0L))
                .count();
        long remembered = state.lapses.values().stream()
                .filter(lapse -> zone.isEmpty() || lapse.getZone().equals(zone))
                .count();
        return remembered >= state.settings.getStormMinLapses()
                && sum(lapses) > sum(living)
                && (services.size() == 1 || 2 * (silent - 1) > services.size() - 1);
    }

    private Stream<InstanceRecord> living(ServiceName service) {
        return state.services.getOrDefault(service, new TreeMap<>()).values().stream()
                .filter(instance -> !instance.hasLapsedAtMillis());
    }

    private static long sum(Map<ServiceName, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
