package io.serviceregistry.bench.robustness.model;

import io.netty.util.NetUtil;
import io.serviceregistry.proto.log.v1.ExtendHold;
import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RegisterInstance;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Models self-preservation after a mass lease expiry, as specified in docs/internals/model.md. Computes every count by scanning the whole state. */
record SelfPreservationModel(ModelState state) {
    private static final long RECENT_LEASE_IDS = 50_000;
    private static final long BUDGET_INSTANCES = 100_000;
    private static final int MAX_HELD_AT_ADDRESS = 100;
    private static final Pattern LOOPBACK =
            Pattern.compile("(localhost|127(\\.\\d+){3}|\\[[0:]+1])([:/].*)?", Pattern.DOTALL);
    private static final Pattern URI = Pattern.compile("(?:(.*?)://)?([^/]*?)(:[0-9]+)?(/.*?)??/?", Pattern.DOTALL);
    private static final long RETENTION_MILLIS = 60_000;

    /** The failure domain and the time of the mass expiry that a hold refers to. */
    record Partition(String zone, long atMillis) {}

    boolean isActive(ModelServiceKey service) {
        return state.holds.containsKey(service);
    }

    /** Returns true if self-preservation retains the instance of an expired lease. */
    boolean preserves(InstanceRecord instance) {
        return state.lapses.containsKey(instance.getLeaseId())
                && isActive(ModelInstanceKey.of(instance).service());
    }

    void evictOld() {
        state.lapses
                .values()
                .removeIf(lapse -> lapse.getCountsUntilMillis() + RETENTION_MILLIS <= state.nowMillis
                        && !isActive(ModelState.serviceOf(lapse)));
    }

    void onExpired(LeaseRecord lease, String zone) {
        LapseRecord.Builder expiry = LapseRecord.newBuilder()
                .setZone(zone)
                .setLeaseId(lease.getLeaseId())
                .setNamespace(lease.getKey().getNamespace())
                .setService(lease.getKey().getService())
                .setCountsUntilMillis(state.nowMillis + lease.getTtlMillis());
        state.lapses.put(lease.getLeaseId(), expiry.build());
    }

    void removed(long leaseId) {
        releaseIfNoneRetained(state.lapses.computeIfPresent(
                leaseId, (id, lapse) -> lapse.toBuilder().setRemoved(true).build()));
    }

    void recovered(long leaseId) {
        releaseIfNoneRetained(state.lapses.remove(leaseId));
    }

    private void releaseIfNoneRetained(@Nullable LapseRecord lapse) {
        if (lapse != null && of(ModelState.serviceOf(lapse)).stream().allMatch(LapseRecord::getRemoved)) {
            release(ModelState.serviceOf(lapse));
        }
    }

    /** Returns the age of the endpoints of an instance that is being registered. */
    long endpointAgeMillis(Optional<InstanceRecord> previous, RegisterInstance command) {
        if (previous.isEmpty()) {
            return command.getPreviousLeaseId() >= Math.max(1, state.bootstrapId) ? state.nowMillis : 0;
        }
        return addresses(previous.get().getSpec()).containsAll(addresses(command.getSpec()))
                ? state.nowMillis - sinceMillis(previous.get())
                : 0;
    }

    static boolean isInSamePlace(InstanceSpec previous, InstanceSpec requested) {
        return previous.getZone().equals(requested.getZone())
                && addresses(previous).equals(addresses(requested));
    }

    /** Returns the held instances at the addresses that a registration has just given to its service. */
    List<InstanceRecord> displacedBy(InstanceRecord registered) {
        if (state.holds.isEmpty() || registered.getEndpointAgeMillis() != 0) {
            return List.of();
        }
        Set<ModelServiceKey> consulted = new TreeSet<>();
        List<InstanceRecord> displaced = new ArrayList<>();
        for (String address : addresses(registered.getSpec())) {
            List<InstanceRecord> held = instancesAt(address)
                    .filter(this::preserves)
                    .sorted(byEndpointTime())
                    .toList();
            if (!held.isEmpty()
                    && held.size() <= MAX_HELD_AT_ADDRESS
                    && consult(registered, address, consulted).size() == 1) {
                held.stream()
                        .filter(each -> consult(each, address, consulted).size() == 1)
                        .forEach(displaced::add);
            }
        }
        return displaced.stream().distinct().toList();
    }

    /** Returns true if another service has registered an address of an expired instance since its last renewal. */
    boolean isReused(InstanceRecord expired, Set<ModelServiceKey> consulted) {
        long renewedAtMillis = renewedAtMillis(expired.getLeaseId());
        long overdueAtMillis = renewedAtMillis + expired.getSpec().getTtlMillis() / 2;
        return addresses(expired.getSpec()).stream()
                .anyMatch(address -> instancesAt(address)
                        .filter(each -> each.getLeaseId() >= state.nextLeaseId - RECENT_LEASE_IDS)
                        .max(byEndpointTime())
                        .filter(latest ->
                                sinceMillis(latest) > renewedAtMillis && contactMillis(latest) > overdueAtMillis)
                        .filter(latest -> consult(expired, address, consulted).size() == 1)
                        .flatMap(latest ->
                                consult(latest, address, consulted).stream().min(byEndpointTime()))
                        .filter(first -> sinceMillis(first) > renewedAtMillis)
                        .isPresent());
    }

    private long contactMillis(InstanceRecord instance) {
        return instance.getSpec().getTtlMillis() == 0
                ? instance.getRegisteredAtMillis()
                : renewedAtMillis(instance.getLeaseId());
    }

    /** Returns the instances of the same service at an address, or none if the service exceeds the budget of the command. */
    private List<InstanceRecord> consult(InstanceRecord instance, String address, Set<ModelServiceKey> consulted) {
        ModelServiceKey service = ModelInstanceKey.of(instance).service();
        if (consulted.add(service)
                && consulted.stream().mapToLong(state::sizeOf).sum() > BUDGET_INSTANCES) {
            consulted.remove(service);
            return List.of();
        }
        return state.members(service).values().stream()
                .filter(each -> addresses(each.getSpec()).contains(address))
                .toList();
    }

    private Stream<InstanceRecord> instancesAt(String address) {
        return state.allInstances().filter(each -> addresses(each.getSpec()).contains(address));
    }

    private static Comparator<InstanceRecord> byEndpointTime() {
        return Comparator.comparingLong(SelfPreservationModel::sinceMillis)
                .thenComparingLong(InstanceRecord::getLeaseId);
    }

    private static long sinceMillis(InstanceRecord instance) {
        return instance.getRegisteredAtMillis() - instance.getEndpointAgeMillis();
    }

    private static List<String> addresses(InstanceSpec spec) {
        return spec.getEndpointsList().stream()
                .filter(endpoint -> !endpoint.getName().startsWith("check-"))
                .map(endpoint -> URI.matcher(endpoint.getUri().toLowerCase(Locale.ROOT)))
                .filter(Matcher::matches)
                .map(uri -> host(uri.group(2))
                        + Objects.requireNonNullElse(
                                uri.group(3),
                                "http".equals(uri.group(1)) ? ":80" : "https".equals(uri.group(1)) ? ":443" : "")
                        + Objects.requireNonNullElse(uri.group(4), ""))
                .filter(address -> !LOOPBACK.matcher(address).matches())
                .toList();
    }

    private static String host(String host) {
        byte[] ip = host.startsWith("[") ? NetUtil.createByteArrayFromIpAddressString(host) : null;
        if (ip == null) {
            return host.replaceFirst("\\.$", "");
        }
        String text = NetUtil.bytesToIpAddress(ip);
        return host.startsWith("[::ffff:") && host.contains(".")
                ? host.substring(8, host.length() - 1)
                : "[" + text + "]";
    }

    void activate(ModelServiceKey service, long requiredAlive, Partition partition) {
        HoldRecord.Builder hold = HoldRecord.newBuilder()
                .setPartitionZone(partition.zone())
                .setPartitionAtMillis(partition.atMillis())
                .setEnough(requiredAlive)
                .setNamespace(service.namespace())
                .setService(service.service())
                .setUntilMillis(state.nowMillis + state.settings.getMaxHoldMillis());
        state.holds.put(service, hold.build());
    }

    /** Returns true if a service in self-preservation has reached the number of live instances that ends it. */
    boolean hasRecovered(ModelServiceKey service) {
        HoldRecord hold = state.holds.get(service);
        return hold != null && alive(service).count() >= hold.getEnough();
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

    /** Returns the services not yet in self-preservation that are affected after the given leases have expired, each with its partition. */
    SortedMap<ModelServiceKey, Partition> affectedServices(List<LeaseRecord> expired) {
        long longestTtlMillis =
                expired.stream().mapToLong(LeaseRecord::getTtlMillis).max().orElseThrow();
        SortedSet<String> domains = new TreeSet<>(Set.of(""));
        expired.forEach(lease -> domains.add(zoneOf(lease)));
        SortedMap<ModelServiceKey, Partition> affected = new TreeMap<>();
        for (String domain : domains) {
            partitionOf(domain, longestTtlMillis)
                    .ifPresent(partition -> recordsIn(domain)
                            .filter(lapse -> !lapse.getRemoved())
                            .forEach(lapse -> affected.putIfAbsent(ModelState.serviceOf(lapse), partition)));
        }
        for (LeaseRecord lease : expired) {
            ongoingPartition(zoneOf(lease))
                    .filter(partition -> renewedAtMillis(lease.getLeaseId()) < partition.atMillis())
                    .ifPresent(partition -> affected.putIfAbsent(
                            ModelInstanceKey.of(lease.getKey()).service(), partition));
        }
        state.holds.values().stream()
                .flatMap(hold -> ongoingPartition(hold.getPartitionZone()).stream())
                .max(Comparator.comparingLong(Partition::atMillis)
                        .thenComparing(Partition::zone, Comparator.reverseOrder()))
                .filter(partition -> isSilent(
                        "",
                        ttl -> Math.max(
                                Math.min(partition.atMillis(), state.nowMillis - longestTtlMillis / 2),
                                state.nowMillis - ttl / 2)))
                .ifPresent(partition -> recordsIn("")
                        .filter(lapse -> !lapse.getRemoved())
                        .forEach(lapse -> affected.putIfAbsent(ModelState.serviceOf(lapse), partition)));
        affected.keySet().removeIf(this::isActive);
        return affected;
    }

    private Optional<Partition> partitionOf(String domain, long longestTtlMillis) {
        if (isUnresponsive(domain, longestTtlMillis)) {
            return Optional.of(new Partition(domain, state.nowMillis));
        }
        return ongoingPartition(domain)
                .filter(partition ->
                        isSilent(domain, ttl -> Math.max(partition.atMillis(), state.nowMillis - ttl / 2)));
    }

    private Optional<Partition> ongoingPartition(String domain) {
        return state.holds.values().stream()
                .map(hold -> new Partition(hold.getPartitionZone(), hold.getPartitionAtMillis()))
                .filter(partition ->
                        partition.zone().isEmpty() || partition.zone().equals(domain))
                .filter(partition ->
                        partition.atMillis() > Math.max(0, state.nowMillis - state.settings.getMaxHoldMillis()))
                .max(Comparator.comparingLong(Partition::atMillis)
                        .thenComparing(partition -> partition.zone().isEmpty()));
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

    /** Returns the same number for a service whose live instances get no calls. */
    long requiredAliveWithoutReliable(ModelServiceKey service) {
        List<LapseRecord> lapses = of(service);
        long survivors = alive(service)
                .filter(instance -> lapses.stream()
                        .anyMatch(lapse -> !lapse.getRemoved()
                                && instance.getRegisteredAtMillis() <= renewedAtMillis(lapse.getLeaseId())))
                .count();
        long required = survivors + ((100L - state.settings.getStormPercent()) * lapses.size() + 99) / 100;
        return alive(service).count() < required ? required : 0;
    }

    /** Returns true if most leases in a zone, and in most of its services, have expired, or if the zone has stopped renewing. An empty name means the whole registry. */
    private boolean isUnresponsive(String zone, long longestTtlMillis) {
        long remembered = recordsIn(zone)
                .filter(lapse -> counts(lapse) || !isActive(ModelState.serviceOf(lapse)))
                .count();
        Map<ModelServiceKey, Long> lapses = recordsIn(zone)
                .filter(this::counts)
                .collect(Collectors.groupingBy(ModelState::serviceOf, Collectors.counting()));
        Map<ModelServiceKey, Long> alive = aliveIn(zone, ttl -> Long.MIN_VALUE);
        Set<ModelServiceKey> services = new TreeSet<>(lapses.keySet());
        services.addAll(alive.keySet());
        long unresponsive = lapses.entrySet().stream()
                .filter(service -> service.getValue() > alive.getOrDefault(service.getKey(), 0L))
                .count();
        boolean mostExpired = remembered >= state.settings.getStormMinLapses()
                && sum(lapses) > sum(alive)
                && (services.size() == 1 || 2 * (unresponsive - 1) > services.size() - 1);
        return mostExpired
                || (sum(lapses) >= state.settings.getStormMinLapses()
                        && unresponsive >= 2
                        && isSilent(zone, ttl -> state.nowMillis - longestTtlMillis / 2));
    }

    private boolean isSilent(String zone, LongUnaryOperator sinceMillisForTtl) {
        return 10 * sum(aliveIn(zone, sinceMillisForTtl))
                <= recordsIn(zone).filter(this::counts).count();
    }

    private boolean counts(LapseRecord lapse) {
        return lapse.getCountsUntilMillis() > state.nowMillis;
    }

    private Stream<LapseRecord> recordsIn(String zone) {
        return state.lapses.values().stream()
                .filter(lapse -> zone.isEmpty() || lapse.getZone().equals(zone));
    }

    private String zoneOf(LeaseRecord lease) {
        return state.instance(lease).getSpec().getZone();
    }

    private Map<ModelServiceKey, Long> aliveIn(String zone, LongUnaryOperator sinceMillisForTtl) {
        return state.allInstances()
                .filter(instance ->
                        !instance.hasLapsedAtMillis() && instance.getSpec().getTtlMillis() != 0)
                .filter(instance ->
                        zone.isEmpty() || instance.getSpec().getZone().equals(zone))
                .filter(instance -> renewedAtMillis(instance.getLeaseId())
                        >= sinceMillisForTtl.applyAsLong(instance.getSpec().getTtlMillis()))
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
