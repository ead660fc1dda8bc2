package io.serviceregistry.node.protocol.consul.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Expires the Consul TTL checks that are not backed by their instance's lease. An instance has one lease of a second to a day, but a Consul
 * service may have several TTL checks of any length.
 *
 * <p>Each heartbeat of such a check changes its {@linkplain ConsulInstance#timerStart start}. Every node that serves the Consul API measures
 * how long the start has been unchanged, and marks the check critical on condition that the instance is unchanged. So a lagging or
 * restarted node expires a check late, never early. Confined to the catalog's thread.
 */
final class TtlCheckTimers {
    /**
     * After a leader election, a TTL check gets a grace period of its TTL, up to this limit, so that its client can reach the new leader.
     */
    private static final long MAX_GRACE_MILLIS = 60_000;

    /** The most by which registry time is behind on a healthy node, which advances it only with each log entry. */
    private static final long REGISTRY_TIME_LAG_MILLIS = 1_000;

    /** Maximum number of concurrent writes that expire checks. Further checks are expired at the next tick. */
    private static final int MAX_CONCURRENT_WRITES = 256;

    /** The checks that one set of timers expires. */
    enum Group {
        /** Checks with a TTL below a second. They are rare, and are examined at every change and at their exact deadline. */
        SHORT,
        /** All other checks, which are examined periodically. */
        LONG;

        static Group of(ConsulInstanceData.CheckLabel label) {
            return label.ttlMillis() < InstanceValidator.MIN_TTL_MILLIS ? SHORT : LONG;
        }
    }

    /** The time at which this node first saw the current start of each TTL check of an instance. */
    private record InstanceTimers(ConsulInstance listing, Map<ConsulInstanceData.CheckLabel, Heartbeat> since) {
        Optional<Heartbeat> findRunning(String checkId, long start) {
            return since.entrySet().stream()
                    .filter(timer -> timer.getKey().id().equals(checkId) && listing.timerStart(timer.getKey()) == start)
                    .map(Map.Entry::getValue)
                    .findAny();
        }
    }

    private record Heartbeat(long nanos, long registryMillis) {}

    private final Group group;
    private final RegistrationOperations registrations;
    private final ConsensusView consensus;
    private final Clock clock;
    private final LongSupplier registryMillis;
    private final Map<InstanceKey, InstanceTimers> timers = new HashMap<>();
    private final Semaphore writes = new Semaphore(MAX_CONCURRENT_WRITES);
    private long term = -1;
    private long leaderSinceNanos;
    private long lastTickNanos;

    TtlCheckTimers(
            Group group,
            RegistrationOperations registrations,
            ConsensusView consensus,
            Clock clock,
            LongSupplier registryMillis) {
        this.group = group;
        this.registrations = registrations;
        this.consensus = consensus;
        this.clock = clock;
        this.registryMillis = registryMillis;
    }

    void tick(ConsulCatalog catalog) {
        long nowNanos = clock.monotonicNanos();
        lastTickNanos = nowNanos;
        if (consensus.leaderId().isEmpty() || consensus.term() != term) {
            term = consensus.term();
            leaderSinceNanos = nowNanos;
        }
        Set<InstanceKey> keys = catalog.indexes().instancesWithTimers(group);
        timers.keySet().retainAll(keys);
        int level = catalog.view().featureLevel();
        for (InstanceKey key : keys) {
            catalog.view().find(key).ifPresent(view -> expireOverdue(track(view, level, nowNanos), nowNanos));
        }
    }

    /** Returns the time until the next check that is not yet overdue expires, or {@code maxNanos} if that is earlier. */
    long nanosToNextExpiry(long maxNanos) {
        long nowNanos = clock.monotonicNanos();
        return timers.values().stream()
                .flatMap(instance -> instance.since().entrySet().stream())
                .filter(timer ->
                        !isOverdue(timer.getKey().ttlMillis(), timer.getValue().nanos(), lastTickNanos))
                .mapToLong(timer -> Math.max(
                                timer.getValue().nanos() + consensus.standbyNanos() - nowNanos,
                                leaderSinceNanos - nowNanos)
                        + TimeUnit.MILLISECONDS.toNanos(timer.getKey().ttlMillis() + 1))
                .reduce(maxNanos, Math::min);
    }

    private InstanceTimers track(InstanceView view, int featureLevel, long nowNanos) {
        InstanceTimers known = timers.get(view.instance().key());
        if (known != null
                && known.listing().view().instance().modifiedRevision()
                        == view.instance().modifiedRevision()) {
            return known;
        }
        ConsulInstance listing = ConsulInstance.of(view);
        // A node of an earlier version counts heartbeats from 0 with each lease, so equal starts prove nothing.
        Optional<InstanceTimers> running = Optional.ofNullable(known)
                .filter(before -> featureLevel >= FeatureLevel.KEPT_LEASES
                        || before.listing().leaseId() == listing.leaseId());
        InstanceTimers current = new InstanceTimers(listing, new HashMap<>());
        listing.document().checks().stream()
                .filter(label -> label.hasTimer() && Group.of(label) == group)
                .forEach(label -> current.since()
                        .put(
                                label,
                                running.flatMap(before -> before.findRunning(label.id(), listing.timerStart(label)))
                                        .orElseGet(() -> new Heartbeat(nowNanos, registryMillis.getAsLong()))));
        timers.put(listing.key(), current);
        return current;
    }

    /** Expires at most one overdue check of the instance, because each write changes the revision that the next one would expect. */
    private void expireOverdue(InstanceTimers instance, long nowNanos) {
        ConsulInstance listing = instance.listing();
        instance.since().entrySet().stream()
                .filter(timer ->
                        isOverdue(timer.getKey().ttlMillis(), timer.getValue().nanos(), nowNanos))
                // Registry time stops while the cluster may miss heartbeats.
                .filter(timer -> registryMillis.getAsLong() + REGISTRY_TIME_LAG_MILLIS
                        > timer.getValue().registryMillis() + timer.getKey().ttlMillis())
                .map(Map.Entry::getKey)
                .filter(label -> listing.findCheck(label)
                        .filter(check -> check.status() != CheckStatus.CRITICAL)
                        .isPresent())
                .findAny()
                .ifPresent(label -> expire(listing, label));
    }

    private boolean isOverdue(long ttlMillis, long sinceNanos, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos - consensus.standbyNanos()) > ttlMillis
                && TimeUnit.NANOSECONDS.toMillis(nowNanos - leaderSinceNanos) > Math.min(ttlMillis, MAX_GRACE_MILLIS);
    }

    /** Marks a check as critical. Failures are ignored: another node was faster, a heartbeat arrived, or the next tick retries. */
    private void expire(ConsulInstance listing, ConsulInstanceData.CheckLabel label) {
        if (writes.tryAcquire()) {
            var unused = completedFuture(listing)
                    .thenCompose(expiring -> registrations.update(
                            ApiCaller.INTERNAL,
                            null,
                            expiring.checkUpdate(label, CheckStatus.CRITICAL, ConsulInstance.TTL_EXPIRED)))
                    .whenComplete((done, failure) -> writes.release());
        }
    }
}
