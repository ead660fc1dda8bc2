package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Puts a service into self-preservation if too many of its leases expire at once, because a network or registry failure is then more likely
 * than the failure of all those instances.
 *
 * <p>An expiry counts toward a mass expiry for one TTL. During self-preservation, none of the service's recorded expiries is discarded,
 * queries that match no live instance still return those instances, and only a registration at a limit removes one. Instances that expired long before
 * stay excluded.
 *
 * <p>From {@link io.serviceregistry.node.core.common.FeatureLevel#PARTITION_DETECTION}, {@link ZoneLiveness} distinguishes a partition from a service
 * failure, and {@link SelfPreservationThreshold} determines whether a service needs self-preservation. A partition shows only gradually, as leases with
 * different TTLs expire. So an expiry stays recorded after it stops counting, and a service with a short TTL is preserved along with the
 * others.
 *
 * <p>From {@link io.serviceregistry.node.core.common.FeatureLevel#RECENT_EVIDENCE}, a retained expiry stops counting like any other. Each
 * period names the {@link DetectedPartition} instead, which leases can join if they expire later because of it.
 *
 * <p>The expiries and the preserved services are replicated. Counts and queues are derived from them, and are the same after a restart.
 */
final class SelfPreservation {
    /** How long an expiry stays recorded after it stops counting, if partition detection is active. Longer than most TTLs. */
    static final long RETENTION_MILLIS = 60_000;

    private static final int EXPIRY = 6;
    private static final int PRESERVED = 7;
    private static final Comparator<RecentLeaseExpiry> BY_END = Comparator.comparingLong(
                    RecentLeaseExpiry::countsUntilMillis)
            .thenComparingLong(RecentLeaseExpiry::leaseId);

    private final FingerprintedMap<Long, RecentLeaseExpiry> expiries;
    private final FingerprintedMap<ServiceKey, SelfPreservationPeriod> preserved;
    private final SortedMap<ServiceKey, ServiceExpiries> counts = new TreeMap<>();

    /** The expiries that still count toward a mass expiry, ordered by when they stop counting. Excludes services in self-preservation. */
    private final NavigableSet<RecentLeaseExpiry> counting = new TreeSet<>(BY_END);

    /** The expiries that no longer count toward a mass expiry, but are still recorded. */
    private final NavigableSet<RecentLeaseExpiry> aged = new TreeSet<>(BY_END);

    /** The expiries that still count, of the services that are in self-preservation because of a known partition. */
    private final NavigableSet<RecentLeaseExpiry> countingPreserved = new TreeSet<>(BY_END);

    /** The number of services in self-preservation for each partition, by zone and then by time. */
    private final NavigableMap<DetectedPartition, Integer> partitions =
            new TreeMap<>(Comparator.comparing(DetectedPartition::zone).thenComparingLong(DetectedPartition::atMillis));

    private final ZoneLiveness liveness;

    SelfPreservation(
            TreePMap<Long, RecentLeaseExpiry> expiries,
            TreePMap<ServiceKey, SelfPreservationPeriod> preserved,
            ZoneLiveness liveness,
            QuotaDomain quotas,
            long nowMillis) {
        this.expiries =
                new FingerprintedMap<>(EXPIRY, expiries, (expiry, sign) -> quotas.addExpiry(sign * expiry.heapBytes()));
        this.preserved = new FingerprintedMap<>(
                PRESERVED,
                preserved,
                (period, sign) -> partitions.merge(period.partition(), sign, (a, b) -> a + b == 0 ? null : a + b));
        this.liveness = liveness;
        expiries.values().forEach(expiry -> count(expiry, nowMillis));
    }

    /** Returns true if the service is in self-preservation. */
    boolean preserved(ServiceKey service) {
        return preserved.find(service) != null;
    }

    /** Returns true if the instance has expired and self-preservation is retaining it. */
    boolean retains(Instance instance) {
        return instance.expired()
                && expiries.find(instance.leaseId()) != null
                && preserved(instance.key().service());
    }

    /** Records the expiry of a lease whose instance is in the given zone. */
    void expired(Lease lease, String zone, long nowMillis) {
        RecentLeaseExpiry expiry = new RecentLeaseExpiry(
                lease.id(), InstanceKey.ownerOf(lease).service(), nowMillis + lease.ttlMillis(), false, zone);
        expiries.put(expiry.leaseId(), expiry);
        count(expiry, nowMillis);
    }

    /** Records that the registry removed an expired instance. Its expiry still counts toward a mass expiry. Ends self-preservation if an eviction took the last retained instance. */
    void removed(long leaseId) {
        RecentLeaseExpiry expiry = expiries.find(leaseId);
        ServiceExpiries count = expiry == null ? null : counts.get(expiry.service());
        if (expiry == null || count == null || expiry.removed()) {
            return;
        }
        RecentLeaseExpiry updated =
                new RecentLeaseExpiry(leaseId, expiry.service(), expiry.countsUntilMillis(), true, expiry.zone());
        expiries.put(leaseId, updated);
        count.expiries.put(leaseId, updated);
        count.removed++;
        if (counting.remove(expiry)) {
            counting.add(updated);
        } else if (aged.remove(expiry)) {
            aged.add(updated);
        }
        if (count.stillRegistered() == 0) {
            release(expiry.service());
        }
    }

    /**
     * Discards the expiry of a lease that was renewed, replaced or deregistered, or whose address was reused. Ends self-preservation if this was the service's last
     * retained instance.
     */
    void recovered(long leaseId) {
        RecentLeaseExpiry expiry = expiries.find(leaseId);
        if (expiry != null) {
            evict(expiry);
            ServiceExpiries count = counts.get(expiry.service());
            if (count == null || count.stillRegistered() == 0) {
                release(expiry.service());
            }
        }
    }

    /** Stops counting the expiries whose counting period has ended by the given registry time. */
    void age(long nowMillis) {
        while (!counting.isEmpty() && counting.first().countsUntilMillis() <= nowMillis) {
            RecentLeaseExpiry over = counting.first();
            counting.remove(over);
            aged.add(over);
            liveness.addExpiry(over, -1, 0);
        }
        while (!countingPreserved.isEmpty() && countingPreserved.first().countsUntilMillis() <= nowMillis) {
            removeEvidence(countingPreserved.first());
        }
    }

    /** Discards the expiries that stopped counting at least {@code retentionMillis} ago. */
    void evictOld(long nowMillis, long retentionMillis) {
        while (!aged.isEmpty() && aged.first().countsUntilMillis() + retentionMillis <= nowMillis) {
            evict(aged.first());
        }
    }

    /**
     * Returns the services that are not in self-preservation and have a recorded expiry of a still registered instance in one of the zones,
     * each with the partition of the first such zone.
     */
    SortedMap<ServiceKey, DetectedPartition> affectedServices(SortedMap<String, DetectedPartition> zones) {
        SortedMap<ServiceKey, String> firstZones = new TreeMap<>();
        if (!zones.isEmpty()) {
            boolean everywhere = zones.containsKey(ZoneLiveness.ALL_ZONES);
            for (NavigableSet<RecentLeaseExpiry> queue : List.of(counting, aged)) {
                for (RecentLeaseExpiry expiry : queue) {
                    String zone = everywhere ? ZoneLiveness.ALL_ZONES : expiry.zone();
                    if (!expiry.removed() && zones.containsKey(zone)) {
                        firstZones.merge(expiry.service(), zone, BinaryOperator.minBy(Comparator.naturalOrder()));
                    }
                }
            }
        }
        SortedMap<ServiceKey, DetectedPartition> affected = new TreeMap<>();
        firstZones.forEach((service, zone) -> affected.put(service, Objects.requireNonNull(zones.get(zone))));
        return affected;
    }

    /**
     * Returns the latest partition of a zone or of the whole registry that was detected after the given time, and because of which a
     * service is still in self-preservation. Returns null if there is none.
     */
    @Nullable
    DetectedPartition latestPartition(String zone, long afterMillis) {
        DetectedPartition latest = null;
        for (String domain : List.of(ZoneLiveness.ALL_ZONES, zone)) {
            DetectedPartition last = partitions.floorKey(new DetectedPartition(domain, Long.MAX_VALUE));
            if (last != null
                    && last.isKnown()
                    && last.zone().equals(domain)
                    && last.atMillis() > (latest == null ? afterMillis : latest.atMillis())) {
                latest = last;
            }
        }
        return latest;
    }

    /** Returns the latest such partition of any zone, or null. Of two with the same time, returns the first by zone. */
    @Nullable
    DetectedPartition latestPartitionAnywhere(long afterMillis) {
        DetectedPartition latest = null;
        for (DetectedPartition each : partitions.keySet()) {
            if (each.isKnown() && each.atMillis() > (latest == null ? afterMillis : latest.atMillis())) {
                latest = each;
            }
        }
        return latest;
    }

    /** Returns true if enough of a service's leases have expired to start self-preservation, given its current number of instances. */
    boolean isMassExpiry(ServiceKey service, int instances, ClusterSettings settings) {
        ServiceExpiries count = counts.get(service);
        if (count == null) {
            return false;
        }
        long all = (long) instances + count.removed;
        long expired = count.expiries.size();
        return expired >= settings.massExpiryMinLeases() && expired * 100 > all * settings.massExpiryPercent();
    }

    /** Returns the recorded lease expiries of a service, including those that no longer count. */
    List<RecentLeaseExpiry> expiriesOf(ServiceKey service) {
        ServiceExpiries count = counts.get(service);
        return count == null ? List.of() : List.copyOf(count.expiries.values());
    }

    /** Starts self-preservation for a service. */
    void preserve(SelfPreservationPeriod period, long nowMillis) {
        List<RecentLeaseExpiry> recorded = expiriesOf(period.service());
        recorded.forEach(this::removeEvidence);
        preserved.put(period.service(), period);
        recorded.forEach(expiry -> addEvidence(expiry, nowMillis));
    }

    /** Raises the time limit of a service, unless it is later already. Returns false if the service is not in self-preservation. */
    boolean extend(ServiceKey service, long untilMillis) {
        SelfPreservationPeriod period = preserved.find(service);
        if (period != null && period.untilMillis() < untilMillis) {
            preserved.put(
                    service, new SelfPreservationPeriod(service, untilMillis, period.minLive(), period.partition()));
        }
        return period != null;
    }

    /** Returns true if the service is in self-preservation and has enough live instances to leave it. */
    boolean hasRecovered(Service service) {
        SelfPreservationPeriod preserve = preserved.find(service.key());
        return preserve != null
                && preserve.minLive() != SelfPreservationPeriod.ALL
                && service.instances().size() - service.lapsed() >= preserve.minLive();
    }

    /** Ends self-preservation for a service, and discards its recorded expiries. */
    void release(ServiceKey service) {
        if (preserved(service)) {
            expiriesOf(service).forEach(this::evict);
            preserved.remove(service);
        }
    }

    /** Returns the services whose self-preservation has reached its maximum duration. */
    List<ServiceKey> due(long nowMillis) {
        List<ServiceKey> due = new ArrayList<>();
        for (SelfPreservationPeriod preserve : preserved.map().values()) {
            if (preserve.untilMillis() <= nowMillis) {
                due.add(preserve.service());
            }
        }
        return due;
    }

    TreePMap<Long, RecentLeaseExpiry> expiries() {
        return expiries.map();
    }

    TreePMap<ServiceKey, SelfPreservationPeriod> preserved() {
        return preserved.map();
    }

    long sum() {
        return expiries.sum() + preserved.sum();
    }

    private void count(RecentLeaseExpiry expiry, long nowMillis) {
        ServiceExpiries count = counts.computeIfAbsent(expiry.service(), service -> new ServiceExpiries());
        count.expiries.put(expiry.leaseId(), expiry);
        count.removed += expiry.removed() ? 1 : 0;
        addEvidence(expiry, nowMillis);
    }

    private void addEvidence(RecentLeaseExpiry expiry, long nowMillis) {
        boolean recent = expiry.countsUntilMillis() > nowMillis;
        if (!preserved(expiry.service())) {
            (recent ? counting : aged).add(expiry);
            liveness.addExpiry(expiry, recent ? 1 : 0, 1);
        } else if (countsUntilReleased(expiry)) {
            liveness.addExpiry(expiry, 1, 1);
        } else if (recent) {
            countingPreserved.add(expiry);
            liveness.addExpiry(expiry, 1, 1);
        }
    }

    private void removeEvidence(RecentLeaseExpiry expiry) {
        if (counting.remove(expiry) || countingPreserved.remove(expiry) || countsUntilReleased(expiry)) {
            liveness.addExpiry(expiry, -1, -1);
        } else if (aged.remove(expiry)) {
            liveness.addExpiry(expiry, 0, -1);
        }
    }

    /** Returns true if self-preservation retains the expiry by the rule of the lower feature levels. */
    private boolean countsUntilReleased(RecentLeaseExpiry expiry) {
        SelfPreservationPeriod period = preserved.find(expiry.service());
        return period != null && !period.partition().isKnown();
    }

    private void evict(RecentLeaseExpiry expiry) {
        expiries.remove(expiry.leaseId());
        removeEvidence(expiry);
        ServiceExpiries count = counts.get(expiry.service());
        if (count != null) {
            count.expiries.remove(expiry.leaseId());
            count.removed -= expiry.removed() ? 1 : 0;
            if (count.expiries.isEmpty()) {
                counts.remove(expiry.service());
            }
        }
    }

    /** The recorded expiries of one service by lease id, and how many of their instances have been removed. */
    private static final class ServiceExpiries {
        private final SortedMap<Long, RecentLeaseExpiry> expiries = new TreeMap<>();
        private int removed;

        private int stillRegistered() {
            return expiries.size() - removed;
        }
    }
}
