package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.ExtendHold;
import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Models self-preservation after a mass lease expiry, as specified in docs/internals/model.md. Computes every count by scanning the whole state. */
record SelfPreservationModel(ModelState state) {
    /** The feature level from which self-preservation requires a whole zone, or the whole registry, to be unresponsive. */
    private static final int ZONE_RULE_LEVEL = 3;

    static final int EXTENSION_LEVEL = 11;

    private static final int RECENT_RENEWALS_LEVEL = 11;

    private static final long RETENTION_MILLIS = 60_000;

    boolean isActive(ModelServiceKey service) {
        return state.holds.containsKey(service);
    }

    /** Returns true if self-preservation retains the instance of an expired lease. */
    boolean preserves(InstanceRecord instance) {
        return state.lapses.containsKey(instance.getLeaseId())
                && isActive(ModelInstanceKey.of(instance).service());
    }

    boolean usesZoneRule() {
        return state.level >= ZONE_RULE_LEVEL;
    }

    void evictOld() {
        long retentionMillis = usesZoneRule() ? RETENTION_MILLIS : 0;
        state.lapses
                .values()
                .removeIf(lapse -> lapse.getCountsUntilMillis() + retentionMillis <= state.nowMillis
                        && !isActive(ModelState.serviceOf(lapse)));
    }

    void onExpired(LeaseRecord lease, String zone) {
        LapseRecord.Builder expiry = LapseRecord.newBuilder()
                .setZone(usesZoneRule() ? zone : "")
                .setLeaseId(lease.getLeaseId())
                .setNamespace(lease.getKey().getNamespace())
                .setService(lease.getKey().getService())
                .setCountsUntilMillis(state.nowMillis + lease.getTtlMillis());
        state.lapses.put(lease.getLeaseId(), expiry.build());
    }

    void removed(long leaseId) {
        state.lapses.computeIfPresent(
                leaseId, (id, lapse) -> lapse.toBuilder().setRemoved(true).build());
    }

    void recovered(long leaseId) {
        LapseRecord lapse = state.lapses.remove(leaseId);
        if (lapse != null) {
            ModelServiceKey service = ModelState.serviceOf(lapse);
            if (of(service).stream().allMatch(LapseRecord::getRemoved)) {
                release(service);
            }
        }
    }

    boolean isMassExpiry(ModelServiceKey service) {
        List<LapseRecord> lapses = of(service);
        long removed = lapses.stream().filter(LapseRecord::getRemoved).count();
        return lapses.size() >= state.settings.getStormMinLapses()
                && 100L * lapses.size() > (state.sizeOf(service) + removed) * state.settings.getStormPercent();
    }

    void activate(ModelServiceKey service, long requiredAlive) {
        HoldRecord.Builder hold = HoldRecord.newBuilder()
                .setEnough(requiredAlive)
                .setNamespace(service.namespace())
                .setService(service.service())
                .setUntilMillis(state.nowMillis + state.settings.getMaxHoldMillis());
        state.holds.put(service, hold.build());
    }

    /** Returns true if a service in self-preservation has reached the number of live instances that ends it. */
    boolean hasRecovered(ModelServiceKey service) {
        HoldRecord hold = state.holds.get(service);
        return hold != null && hold.getEnough() != 0 && alive(service).count() >= hold.getEnough();
    }

    Outcome extend(ExtendHold command) {
        HoldRecord extended = state.holds.computeIfPresent(
                new ModelServiceKey(command.getNamespace(), command.getService()),
                (service, hold) -> hold.toBuilder()
                        .setUntilMillis(
                                Math.max(hold.getUntilMillis(), state.nowMillis + command.getMinRemainingMillis()))
                        .build());
        return extended == null
                ? ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SERVICE_NOT_HELD)
                : ModelOutcomes.DONE;
    }

    void release(ModelServiceKey service) {
        if (isActive(service)) {
            state.holds.remove(service);
            state.lapses.values().removeIf(lapse -> ModelState.serviceOf(lapse).equals(service));
        }
    }

    List<ModelServiceKey> due() {
        return state.holds.values().stream()
                .filter(hold -> hold.getUntilMillis() <= state.nowMillis)
                .map(ModelState::serviceOf)
                .toList();
    }

    /** Returns the recorded lease expiries of a service. */
    List<LapseRecord> of(ModelServiceKey service) {
        return state.lapses.values().stream()
                .filter(lapse -> ModelState.serviceOf(lapse).equals(service))
                .toList();
    }

    /**
     * Returns the services not yet in self-preservation that still have an expired instance in an unresponsive zone among {@code zones}, or
     * anywhere if the whole registry is unresponsive.
     */
    SortedSet<ModelServiceKey> affectedServices(SortedSet<String> zones, long longestTtlMillis) {
        boolean everywhere = isUnresponsive("", longestTtlMillis);
        Set<String> unresponsive = zones.stream()
                .filter(zone -> isUnresponsive(zone, longestTtlMillis))
                .collect(Collectors.toSet());
        return state.lapses.values().stream()
                .filter(lapse -> everywhere || unresponsive.contains(lapse.getZone()))
                .filter(lapse -> !lapse.getRemoved() && !isActive(ModelState.serviceOf(lapse)))
                .map(ModelState::serviceOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the number of live instances that a service needs to avoid self-preservation, or 0 if it already has that many. */
    long requiredAlive(ModelServiceKey service) {
        List<LapseRecord> lapses = of(service);
        long unresponsiveSince = lapses.stream()
                .filter(lapse -> !lapse.getRemoved())
                .mapToLong(lapse -> renewedAtMillis(lapse.getLeaseId()))
                .min()
                .orElseThrow();
        long newcomers = alive(service)
                .filter(instance -> instance.getRegisteredAtMillis() > unresponsiveSince)
                .count();
        long alive = alive(service).count();
        long formerSize = lapses.size() + alive - newcomers;
        long requiredPercent = 100L - state.settings.getStormPercent();
        return 100 * alive < requiredPercent * formerSize ? (requiredPercent * formerSize + 99) / 100 : 0;
    }

    /** Returns true if most leases in a zone, and in most of its services, have expired, or if the zone has stopped renewing. An empty name means the whole registry. */
    private boolean isUnresponsive(String zone, long longestTtlMillis) {
        List<LapseRecord> remembered = state.lapses.values().stream()
                .filter(lapse -> zone.isEmpty() || lapse.getZone().equals(zone))
                .toList();
        Map<ModelServiceKey, Long> lapses = remembered.stream()
                .filter(lapse ->
                        lapse.getCountsUntilMillis() > state.nowMillis || isActive(ModelState.serviceOf(lapse)))
                .collect(Collectors.groupingBy(ModelState::serviceOf, Collectors.counting()));
        Map<ModelServiceKey, Long> alive = aliveIn(zone, Long.MIN_VALUE);
        Set<ModelServiceKey> services = new TreeSet<>(lapses.keySet());
        services.addAll(alive.keySet());
        long unresponsive = lapses.entrySet().stream()
                .filter(service -> service.getValue() > alive.getOrDefault(service.getKey(), 0L))
                .count();
        boolean mostExpired = remembered.size() >= state.settings.getStormMinLapses()
                && sum(lapses) > sum(alive)
                && (services.size() == 1 || 2 * (unresponsive - 1) > services.size() - 1);
        return mostExpired
                || (state.level >= RECENT_RENEWALS_LEVEL
                        && sum(lapses) >= state.settings.getStormMinLapses()
                        && unresponsive >= 2
                        && 10 * sum(aliveIn(zone, state.nowMillis - longestTtlMillis / 2)) <= sum(lapses));
    }

    private Map<ModelServiceKey, Long> aliveIn(String zone, long renewedSinceMillis) {
        return state.allInstances()
                .filter(instance ->
                        !instance.hasLapsedAtMillis() && instance.getSpec().getTtlMillis() != 0)
                .filter(instance ->
                        zone.isEmpty() || instance.getSpec().getZone().equals(zone))
                .filter(instance -> renewedAtMillis(instance.getLeaseId()) >= renewedSinceMillis)
                .collect(Collectors.groupingBy(each -> ModelInstanceKey.of(each).service(), Collectors.counting()));
    }

    private long renewedAtMillis(long leaseId) {
        LeaseRecord lease = Objects.requireNonNull(state.leases.get(leaseId));
        return lease.getDeadlineMillis() - lease.getTtlMillis();
    }

    private Stream<InstanceRecord> alive(ModelServiceKey service) {
        return state.members(service).values().stream().filter(instance -> !instance.hasLapsedAtMillis());
    }

    private static long sum(Map<ModelServiceKey, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
