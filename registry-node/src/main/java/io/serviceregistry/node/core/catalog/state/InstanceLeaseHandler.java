package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.LeaseDomain;
import io.serviceregistry.node.core.lease.state.LeaseOwnerHandler;
import io.serviceregistry.node.core.quota.Growth;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Expires, revives and removes instances along with their leases, and starts and ends the self-preservation of their services. */
final class InstanceLeaseHandler implements LeaseOwnerHandler {
    private final ApplyContext context;
    private final InstanceCatalog catalog;
    private final LeaseDomain leases;
    private final SelfPreservation preservation;
    private final ReusedEndpoints endpoints;
    private final ChangeCollector changes;
    private final InstanceWeightHandler weights;

    // The services, zones and leases that the current batch of renewals or expiries has affected. Empty between
    // commands.
    private final SortedSet<ServiceKey> services = new TreeSet<>();
    private final SortedSet<String> zones = new TreeSet<>();
    private final List<Lease> expired = new ArrayList<>();

    /** The longest TTL in the current batch of expiries. 0 between commands. */
    private long longestTtlMillis;

    InstanceLeaseHandler(
            ApplyContext context,
            InstanceCatalog catalog,
            LeaseDomain leases,
            SelfPreservation preservation,
            ReusedEndpoints endpoints,
            ChangeCollector changes,
            InstanceWeightHandler weights) {
        this.context = context;
        this.catalog = catalog;
        this.leases = leases;
        this.preservation = preservation;
        this.endpoints = endpoints;
        this.changes = changes;
        this.weights = weights;
    }

    @Override
    public boolean isExpired(Lease lease) {
        return instanceOf(lease).expired();
    }

    @Override
    public void onRevived(Lease lease) {
        Instance instance = instanceOf(lease);
        changes.touch(instance.key(), ChangeReason.RECOVERED);
        catalog.put(instance.recovered(context.stamp()));
        preservation.recovered(lease.id());
        endpoints.onReleased(instance);
        services.add(instance.key().service());
    }

    @Override
    public void afterRevivals() {
        services.forEach(this::releaseIfRecovered);
        services.clear();
    }

    @Override
    public void beforeExpiries() {
        endpoints.resetBudget();
        preservation.evictOld(context.timeMillis(), detectsPartitions() ? SelfPreservation.RETENTION_MILLIS : 0);
    }

    @Override
    public void onExpired(Lease lease) {
        Instance instance = instanceOf(lease);
        String zone = instance.spec().zone();
        changes.touch(instance.key(), ChangeReason.LAPSED);
        catalog.put(instance.expired(context.stamp()));
        preservation.expired(lease, detectsPartitions() ? zone : ZoneLiveness.ALL_ZONES, context.timeMillis());
        if (isPreserved(lease)) {
            retainUnlessReused(instance);
        }
        services.add(instance.key().service());
        zones.add(zone);
        expired.add(lease);
        longestTtlMillis = Math.max(longestTtlMillis, lease.ttlMillis());
    }

    @Override
    public void afterExpiries() {
        if (detectsPartitions()) {
            preserveIfPartitioned();
        } else {
            services.forEach(this::preserveIfMassExpiry);
        }
        services.clear();
        zones.clear();
        expired.clear();
        longestTtlMillis = 0;
    }

    @Override
    public boolean isRemovable(Lease lease) {
        return instanceOf(lease).isRemovableAt(context.timeMillis());
    }

    @Override
    public boolean isPreserved(Lease lease) {
        return preservation.preserved(InstanceKey.ownerOf(lease).service());
    }

    @Override
    public void onRemoved(Lease lease) {
        InstanceKey key = InstanceKey.ownerOf(lease);
        changes.touch(key, ChangeReason.EXPIRED);
        preservation.removed(lease.id());
        endpoints.onRemoved(instanceOf(lease));
        catalog.remove(key, context.stamp().revision());
    }

    /** Evicts expired instances so that a registration fits all limits. Returns false, and evicts nothing, if that is not possible. */
    boolean evictFor(InstanceSpec spec, Growth growth) {
        List<Instance> evicted =
                new EvictionPlanner(catalog, changes, context.settings(), spec, growth).plan(preservation::preserved);
        for (Instance instance : evicted) {
            onRemoved(Objects.requireNonNull(leases.table().find(instance.leaseId())));
            leases.table().remove(instance.leaseId());
            // The expiry stays as evidence of a partition, unless its record would use up the freed room.
            if (catalog.quotas().countsExpiries()) {
                preservation.recovered(instance.leaseId());
            }
        }
        return !evicted.isEmpty();
    }

    /** Must be called when a client replaces or deregisters an instance. */
    void onWithdrawn(Instance instance) {
        preservation.recovered(instance.leaseId());
        endpoints.onRemoved(instance);
    }

    /** Stops retaining the instances whose address a registration has taken, and ends the self-preservation that it makes unnecessary. */
    void afterRegistration(Instance registered) {
        endpoints.onAdded(registered);
        if (context.featureLevel() >= FeatureLevel.REUSED_ENDPOINTS) {
            for (Instance displaced : endpoints.displacedBy(registered)) {
                changes.touch(displaced.key(), ChangeReason.HELD);
                catalog.put(displaced.touched(context.stamp(), ChangeReason.HELD));
                preservation.recovered(displaced.leaseId());
                endpoints.onReleased(displaced);
            }
        }
        releaseIfRecovered(registered.key().service());
    }

    void removeCritical(RemoveCritical command) {
        if (!leases.mayExpire(command.proposerTerm())) {
            return;
        }
        for (long leaseId : command.leaseIds()) {
            Lease lease = leases.table().find(leaseId);
            if (lease != null
                    && lease.owner() instanceof InstanceKey
                    && instanceOf(lease).criticalRemovalAtMillis(leases.graceUntilMillis(), context.featureLevel())
                            <= context.timeMillis()) {
                leases.removeUnlessPreserved(lease);
            }
        }
    }

    private void preserveIfMassExpiry(ServiceKey service) {
        if (!preservation.preserved(service)
                && preservation.isMassExpiry(service, catalog.sizeOf(service), context.settings())) {
            preserve(service, SelfPreservationPeriod.ALL, DetectedPartition.NONE);
        }
    }

    private boolean detectsPartitions() {
        return context.featureLevel() >= FeatureLevel.PARTITION_DETECTION;
    }

    /**
     * Checks whether the zones in which leases just expired, or the whole registry, appear partitioned. If so, considers self-preservation
     * for every service with a recent expiry there, including services whose leases expired earlier.
     */
    private void preserveIfPartitioned() {
        if (zones.isEmpty()) {
            return;
        }
        SortedMap<String, DetectedPartition> partitioned = new TreeMap<>();
        zones.add(ZoneLiveness.ALL_ZONES); // sorts first
        for (String zone : zones) {
            DetectedPartition partition = partitioned.containsKey(ZoneLiveness.ALL_ZONES) ? null : partitionOf(zone);
            if (partition != null) {
                partitioned.put(zone, partition);
            }
        }
        SortedMap<ServiceKey, DetectedPartition> affected = preservation.affectedServices(partitioned);
        // A lease with a long TTL expires after the evidence of its partition has stopped counting.
        for (Lease lease : expired) {
            Instance instance = instanceOf(lease);
            DetectedPartition partition = ongoingPartition(instance.spec().zone());
            if (partition != null && renewedAtMillis(lease) < partition.atMillis() && !isPreserved(lease)) {
                affected.putIfAbsent(instance.key().service(), partition);
            }
        }
        if (context.featureLevel() >= FeatureLevel.LIVE_INSTANCES_FIRST) {
            addIfAllZonesAreSilent(affected);
        }
        affected.forEach(this::preserveIfTooFewLive);
    }

    /**
     * Extends the partition of one zone to the whole registry if that is silent too. A partition of all zones shows first in the zone with the
     * shortest TTLs, and the leases that expire later elsewhere may be too few for a mass expiry of their own.
     */
    private void addIfAllZonesAreSilent(SortedMap<ServiceKey, DetectedPartition> affected) {
        DetectedPartition latest = preservation.latestPartitionAnywhere(
                context.timeMillis() - context.settings().maxPreservationMillis());
        // Just after the detection, even a healthy zone has not renewed yet, so the silence must have lasted.
        long lastingSinceMillis = context.timeMillis() - longestTtlMillis / 2;
        if (latest != null && isSilentSince(Math.min(latest.atMillis(), lastingSinceMillis), ZoneLiveness.ALL_ZONES)) {
            SortedMap<String, DetectedPartition> everywhere = new TreeMap<>();
            everywhere.put(ZoneLiveness.ALL_ZONES, latest);
            preservation.affectedServices(everywhere).forEach(affected::putIfAbsent);
        }
    }

    /** Returns a new partition if the recent expiries of a zone show one, the ongoing one if the zone is silent, and otherwise null. */
    private @Nullable DetectedPartition partitionOf(String zone) {
        if (appearsPartitioned(zone)) {
            return context.featureLevel() >= FeatureLevel.RECENT_EVIDENCE
                    ? new DetectedPartition(zone, context.timeMillis())
                    : DetectedPartition.NONE;
        }
        DetectedPartition ongoing = ongoingPartition(zone);
        return ongoing != null && isSilentSince(ongoing.atMillis(), zone) ? ongoing : null;
    }

    /** Services that join a partition do not change its time, so they cannot prolong it. */
    private @Nullable DetectedPartition ongoingPartition(String zone) {
        return preservation.latestPartition(
                zone, context.timeMillis() - context.settings().maxPreservationMillis());
    }

    /** A lease that was renewed after the partition began shows that its zone is reachable, until its next renewal is overdue. */
    private boolean isSilentSince(long beganAtMillis, String zone) {
        ToLongFunction<Lease> sinceMillis =
                lease -> Math.max(beganAtMillis, context.timeMillis() - lease.ttlMillis() / 2);
        return catalog.liveness().isSilent(zone, key -> renewedSince(sinceMillis, key, zone));
    }

    private boolean appearsPartitioned(String zone) {
        int minExpiries = context.settings().massExpiryMinLeases();
        ZoneLiveness liveness = catalog.liveness();
        // A renewal in the first half of the TTL may precede the failure, because a client renews only every third of
        // it.
        ToLongFunction<Lease> sinceMillis = lease -> context.timeMillis() - longestTtlMillis / 2;
        return liveness.isUnresponsive(zone, minExpiries)
                || (context.featureLevel() >= FeatureLevel.MIXED_TTL_PARTITIONS
                        && liveness.hasStoppedRenewing(zone, minExpiries, key -> renewedSince(sinceMillis, key, zone)));
    }

    /** Returns the live instances of a service in a zone whose leases were renewed at or after the given time. */
    private Stream<Instance> renewedSince(ToLongFunction<Lease> sinceMillis, ServiceKey key, String zone) {
        return Objects.requireNonNull(catalog.find(key)).instances().values().stream()
                .filter(instance -> ZoneLiveness.isLiveIn(zone, instance))
                .filter(instance -> {
                    Lease lease = Objects.requireNonNull(leases.table().find(instance.leaseId()));
                    return renewedAtMillis(lease) >= sinceMillis.applyAsLong(lease);
                });
    }

    private static long renewedAtMillis(Lease lease) {
        return lease.deadlineMillis() - lease.ttlMillis();
    }

    private void preserveIfTooFewLive(ServiceKey key, DetectedPartition partition) {
        Service service =
                Objects.requireNonNull(catalog.find(key), "an expired instance stays registered until it is removed");
        List<RecentLeaseExpiry> expiries = preservation.expiriesOf(key);
        long minLive = SelfPreservationThreshold.minLive(
                service,
                expiries.size(),
                () -> lastRenewalsMillis(expiries).min().orElseThrow(),
                context.settings().massExpiryPercent());
        if (minLive == SelfPreservationPeriod.ALL
                && context.featureLevel() >= FeatureLevel.LIVE_INSTANCES_FIRST
                && !weights.offersLiveInstance(key)) {
            minLive = SelfPreservationThreshold.minLiveBesideIdleSurvivors(
                    service,
                    expiries.size(),
                    lastRenewalsMillis(expiries).max().orElseThrow(),
                    context.settings().massExpiryPercent());
        }
        if (minLive != SelfPreservationPeriod.ALL) {
            preserve(key, minLive, partition);
        }
    }

    private LongStream lastRenewalsMillis(List<RecentLeaseExpiry> expiries) {
        return expiries.stream()
                .flatMap(expiry -> Stream.ofNullable(leases.table().find(expiry.leaseId())))
                .mapToLong(InstanceLeaseHandler::renewedAtMillis);
    }

    private void preserve(ServiceKey service, long minLive, DetectedPartition partition) {
        boolean retainsAny = false;
        for (Lease lease : expiredLeases(service)) {
            retainsAny |= retainUnlessReused(instanceOf(lease));
        }
        if (!retainsAny) {
            return;
        }
        touchPreserved(service, instance -> instance.touched(context.stamp(), ChangeReason.HELD));
        long untilMillis = context.timeMillis() + context.settings().maxPreservationMillis();
        preservation.preserve(
                new SelfPreservationPeriod(service, untilMillis, minLive, partition), context.timeMillis());
    }

    /** Discards the expiry of an instance and returns false if its address was reused, because the instance is then known to be gone. */
    private boolean retainUnlessReused(Instance instance) {
        if (context.featureLevel() >= FeatureLevel.REUSED_ENDPOINTS
                && endpoints.isReused(instance, context.timeMillis())) {
            preservation.recovered(instance.leaseId());
            return false;
        }
        endpoints.onRetained(instance);
        return true;
    }

    /**
     * Ends self-preservation if the service has enough live instances again. The remaining expired instances may be about to recover too,
     * so their removal delay restarts.
     */
    private void releaseIfRecovered(ServiceKey key) {
        Service service = catalog.find(key);
        if (service != null && preservation.hasRecovered(service)) {
            release(key, instance -> instance.preservationEnded(context.stamp()));
        }
    }

    /**
     * Records the start or end of self-preservation as a change to each retained instance. Must be called before the transition, to capture
     * the previous state. An instance that expired in this same command keeps that change reason.
     */
    private void touchPreserved(ServiceKey service, UnaryOperator<Instance> touched) {
        for (Lease lease : expiredLeases(service)) {
            changes.touch(InstanceKey.ownerOf(lease), ChangeReason.HELD);
            Instance instance = instanceOf(lease);
            if (instance.modifiedRevision() != context.stamp().revision()) {
                catalog.put(touched.apply(instance));
            }
        }
    }

    CommandOutcome extendHold(ExtendHold command) {
        return preservation.extend(command.service(), context.timeMillis() + command.minRemainingMillis())
                ? CommandOutcome.DONE
                : CommandOutcome.rejected(RejectionReason.SERVICE_NOT_HELD);
    }

    CommandOutcome releaseHold(ReleaseHold command) {
        if (!preservation.preserved(command.service())) {
            return CommandOutcome.rejected(RejectionReason.SERVICE_NOT_HELD);
        }
        if (command.ifAvailable() && weights.offersOnlyRetained(command.service())) {
            return new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, 1);
        }
        release(command.service());
        return CommandOutcome.DONE;
    }

    void release(ServiceKey service) {
        release(service, instance -> instance.touched(context.stamp(), ChangeReason.HELD));
    }

    private void release(ServiceKey service, UnaryOperator<Instance> touched) {
        touchPreserved(service, touched);
        expiredLeases(service).forEach(lease -> endpoints.onReleased(instanceOf(lease)));
        preservation.release(service);
    }

    /** Returns the leases of a service that have a recorded expiry. */
    private List<Lease> expiredLeases(ServiceKey service) {
        return preservation.expiriesOf(service).stream()
                .flatMap(expiry -> Stream.ofNullable(leases.table().find(expiry.leaseId())))
                .toList();
    }

    private Instance instanceOf(Lease lease) {
        Instance instance = catalog.find(InstanceKey.ownerOf(lease));
        if (instance == null || instance.leaseId() != lease.id()) {
            throw new IllegalStateException("lease " + lease.id() + " without its instance " + lease.owner());
        }
        return instance;
    }
}
