package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.state.DetectedPartition;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;

/**
 * Converts the state in a backup into the initial state of a new cluster. Deterministic: equal backups give equal states on any machine.
 *
 * <p>The old cluster kept running for an unknown time after the backup, and its clients still hold values from then. So revisions, lease
 * ids and registry time jump to values that the old cluster never reached. As a result, a revision that a client has seen is never reused
 * for a different state. A lease granted after the backup is always unknown, so its client re-registers. A request to the old cluster whose
 * outcome is not stored is rejected as too old, because it may already have taken effect.
 *
 * <p>All registry timestamps shift by the same amount, which preserves durations. Clients have had no cluster to renew with, so each live
 * lease gets a full TTL, and each expired instance gets its full removal delay.
 */
public final class BackupRestorer {
    /** The shortest default wait for earlier lock holders. It covers sessions of which the backup has no record. */
    public static final long MIN_LOCK_WAIT_MILLIS = 180_000;

    /** Amount by which a restore advances a counter if it cannot rely on the clock: eleven days at 1,000 changes per second. */
    public static final long COUNTER_BUMP = 1_000_000_000;

    /** Amount added to registry time on restore: more than 100 days. */
    public static final long TIME_BUMP_MILLIS = 10_000_000_000L;

    private final StateImage backup;
    private final long nowMillis;
    private final long lockWaitMillis;

    private BackupRestorer(StateImage backup, long lockWaitMillis) {
        this.lockWaitMillis = lockWaitMillis;
        this.backup = backup;
        this.nowMillis = shifted(backup.timeMillis());
    }

    /** Returns the initial state of a cluster that is restored from the given backup. */
    public static StateImage of(StateImage backup) {
        long unfinishedWait = backup.locks().fence().untilMillis() - backup.timeMillis();
        return of(backup, Math.max(MIN_LOCK_WAIT_MILLIS, Math.max(longestHoldMillis(backup.locks()), unfinishedWait)));
    }

    /** Like {@link #of(StateImage)}, with the operator's choice of the wait for earlier lock holders. */
    public static StateImage of(StateImage backup, long lockWaitMillis) {
        return new BackupRestorer(backup, lockWaitMillis).image();
    }

    /** Includes the open sessions, because the fence does not record those that were opened below its feature level. */
    private static long longestHoldMillis(LockImage locks) {
        return locks.sessions().values().stream()
                .mapToLong(session -> session.spec().holdMillis())
                .reduce(locks.fence().longestHoldMillis(), Math::max);
    }

    private StateImage image() {
        StateImage.Scalars old = backup.scalars();
        StateImage.Scalars scalars = new StateImage.Scalars(
                old.term(),
                old.logIndex(),
                bumped(old.revision()),
                nowMillis,
                bumped(old.nextLeaseId()),
                shifted(old.graceUntilMillis()),
                old.startedTerm(),
                nowMillis - 1,
                old.settings(),
                // Members bootstrap only with equal restored states, so all of them support this level.
                Math.max(backup.featureLevel(), FeatureLevel.REPEATABLE_RECOVERY),
                // The first leader logs a new bootstrap id, so two restores of one backup grant different lease ids.
                0,
                // The replicas return after the voters, and their clients cannot renew until then.
                old.replicaWaitMillis());
        StateImage image = new StateImage(
                scalars,
                mapped(backup.services(), this::restored),
                backup.instances(),
                backup.hosts(),
                PersistentIdMap.from(mapped(backup.leases(), this::restored)),
                backup.replacedLeases(),
                mapped(backup.overrides(), this::restored),
                mapped(backup.weightOverrides(), this::restored),
                mapped(backup.expiries(), this::restored),
                mapped(backup.preserved(), this::restored),
                mapped(backup.clients(), this::restored),
                DigestComparison.NONE, // the last consistency check was of the old cluster's nodes
                new AccessPolicy(
                        backup.access().enforced(),
                        backup.access().revision(),
                        mapped(backup.access().grants(), this::restored)),
                backup.history(),
                restored(backup.locks()),
                restored(backup.keys()),
                backup.federation(),
                backup.quotas(),
                0);
        RegistryState state = new RegistryState(image);
        // The old cluster may have passed any lock to another session after the backup, so no holder in the backup can
        // be trusted.
        state.closeAllSessions();
        return state.image();
    }

    private LockImage restored(LockImage locks) {
        LockFence fence = new LockFence(
                true,
                longestHoldMillis(locks),
                lockWaitMillis == 0 ? 0 : Math.addExact(nowMillis, lockWaitMillis),
                locks.fence()
                        .unconfirmedRemotes()
                        .plusAll(backup.federation().byName().keySet()),
                locks.fence().movedNamespaces());
        return new LockImage(bumped(locks.revision()), locks.sessions(), locks.claims(), fence);
    }

    /** Marks all earlier revisions as compacted, so that every watch reads its keys again. */
    private KeyValueImage restored(KeyValueImage keys) {
        long revision = bumped(keys.scalars().writtenRevision());
        return KeyValueImage.of(
                new KeyValueImage.Scalars(revision, revision, keys.scalars().limits()),
                keys.entries(),
                TreePMap.empty(),
                TreePMap.empty(),
                mapped(keys.lockDelays(), delay -> new KeyLockDelay(delay.key(), shifted(delay.untilMillis()))));
    }

    /**
     * Advances a used counter of a cluster that never had a bootstrap id. Other counters continue from the new bootstrap id. Advancing them
     * here could put them ahead of the clock, and so above those of a later restore.
     */
    private long bumped(long counter) {
        boolean followsClock =
                backup.bootstrapId() != 0 || backup.locks().fence().restoring();
        return counter == 0 || followsClock ? counter : Math.addExact(counter, COUNTER_BUMP);
    }

    private Service restored(Service service) {
        return new Service(
                service.key(),
                service.instances().mapValues(this::restored),
                service.lapsed(),
                service.modifiedRevision());
    }

    private Instance restored(Instance instance) {
        return new Instance(
                        instance.spec()
                                .withChecks(instance.spec().checks().stream()
                                        .map(this::restored)
                                        .toList()),
                        instance.leaseId(),
                        instance.registeredRevision(),
                        instance.modifiedRevision(),
                        shifted(instance.registeredAtMillis()),
                        shifted(instance.modifiedAtMillis()),
                        instance.reason(),
                        instance.expiryCount(),
                        instance.expired() ? nowMillis : Instance.NOT_EXPIRED,
                        instance.weighting(),
                        instance.endpointAgeMillis())
                .withWarmup(
                        shifted(instance.weighting().warmupStartedAtMillis()),
                        instance.weighting().warmupMillis());
    }

    private HealthCheck restored(HealthCheck check) {
        return check.isBasic() ? check : check.withSince(shifted(check.sinceMillis()));
    }

    /** Renews a live lease. An expired lease keeps a deadline in the past, because that is how a renewal detects that it had expired. */
    private Lease restored(Lease lease) {
        if (lease.ttlMillis() == InstanceSpec.NO_TTL) {
            return lease;
        }
        return lease.owner() instanceof InstanceKey key && isExpired(key)
                ? new Lease(
                        lease.id(), lease.owner(), lease.ttlMillis(), shifted(lease.deadlineMillis()), lease.renewals())
                : lease.renewed(nowMillis);
    }

    private boolean isExpired(InstanceKey key) {
        ServiceKey service = key.service();
        Service found = backup.services().get(service);
        Instance instance = found == null ? null : found.instances().get(key.instanceId());
        return instance != null && instance.expired();
    }

    private StatusOverride restored(StatusOverride override) {
        return override.expiresAtMillis() == StatusOverride.NEVER
                ? override
                : override.withExpiry(shifted(override.expiresAtMillis()));
    }

    private WeightOverride restored(WeightOverride override) {
        return override.expiresAtMillis() == StatusOverride.NEVER
                ? override
                : new WeightOverride(
                        override.scope(),
                        override.weight(),
                        override.reason(),
                        override.owner(),
                        shifted(override.expiresAtMillis()),
                        override.share(),
                        override.setBy());
    }

    private Grant restored(Grant grant) {
        return grant.expiringAt(shiftedExpiry(grant.expiresAtMillis()))
                .withSecrets(grant.secrets().stream()
                        .map(secret -> secret.expiringAt(shiftedExpiry(secret.expiresAtMillis())))
                        .toList());
    }

    private long shiftedExpiry(long expiresAtMillis) {
        return expiresAtMillis == Grant.NEVER ? Grant.NEVER : shifted(expiresAtMillis);
    }

    private RecentLeaseExpiry restored(RecentLeaseExpiry expiry) {
        return new RecentLeaseExpiry(
                expiry.leaseId(),
                expiry.service(),
                shifted(expiry.countsUntilMillis()),
                expiry.removed(),
                expiry.zone());
    }

    private SelfPreservationPeriod restored(SelfPreservationPeriod period) {
        DetectedPartition partition = period.partition();
        return new SelfPreservationPeriod(
                period.service(),
                shifted(period.untilMillis()),
                period.minLive(),
                partition.isKnown()
                        ? new DetectedPartition(partition.zone(), shifted(partition.atMillis()))
                        : partition);
    }

    private DeduplicationSession restored(DeduplicationSession client) {
        return new DeduplicationSession(
                client.id(),
                client.lowestPending(),
                shifted(client.cleanupAtMillis()),
                mapped(client.outcomes(), this::restored));
    }

    private CompletedRequest restored(CompletedRequest request) {
        CommandPosition at = request.result().position();
        CommandPosition moved =
                new CommandPosition(at.revision(), at.logIndex(), at.commandIndex(), shifted(at.timeMillis()));
        return new CompletedRequest(
                request.key(),
                request.fingerprint(),
                new CommandResult(moved, request.result().outcome()));
    }

    private static long shifted(long timeMillis) {
        return Math.addExact(timeMillis, TIME_BUMP_MILLIS);
    }

    private static <K extends Comparable<? super K>, V> TreePMap<K, V> mapped(
            Map<K, V> table, UnaryOperator<V> restored) {
        SortedMap<K, V> mapped = new TreeMap<>();
        table.forEach((key, value) -> mapped.put(key, restored.apply(value)));
        return TreePMap.fromSortedMap(mapped);
    }
}
