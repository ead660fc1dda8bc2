package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.access.state.GrantTable;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ChangeStamp;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseRef;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies one command to the state tables; a new object is created for each command. All its catalog changes form one change set at the
 * next revision. A command that changes neither the catalog nor permissions does not advance the revision.
 */
public final class CommandExecution implements Command.Visitor<CommandOutcome> {
    private final InstanceCatalog catalog;
    private final LeaseTable leases;
    private final OverrideTable overrides;
    private final SelfPreservation preservation;
    private final GrantTable grants;
    private final ChangeCollector collector = new ChangeCollector();
    private final ChangeStamp stamp;
    private final long nowMillis;
    private final long term;
    private final long logIndex;
    private ClusterSettings settings;
    private long graceUntilMillis;
    private long startedTerm;
    private DigestComparison comparison;
    private int featureLevel;

    public CommandExecution(
            InstanceCatalog catalog,
            LeaseTable leases,
            OverrideTable overrides,
            SelfPreservation preservation,
            GrantTable grants,
            ClusterSettings settings,
            long graceUntilMillis,
            long startedTerm,
            DigestComparison comparison,
            int featureLevel,
            CommandPosition here,
            long term) {
        this.catalog = catalog;
        this.leases = leases;
        this.overrides = overrides;
        this.preservation = preservation;
        this.grants = grants;
        this.settings = settings;
        this.graceUntilMillis = graceUntilMillis;
        this.startedTerm = startedTerm;
        this.comparison = comparison;
        this.featureLevel = featureLevel;
        this.stamp = new ChangeStamp(here.revision() + 1, here.timeMillis());
        this.nowMillis = here.timeMillis();
        this.term = term;
        this.logIndex = here.logIndex();
    }

    @Override
    public CommandOutcome register(RegisterInstance command) {
        InstanceKey key = command.spec().key();
        Instance previous = catalog.find(key);
        CommandOutcome rejection = previous == null ? checkNew(command) : checkExisting(previous, command);
        if (rejection != null) {
            return rejection;
        }
        InstanceSpec requested = supportsProbes()
                ? CheckResultMerger.afterRegistration(
                        previous == null ? null : previous.spec(), command.spec(), nowMillis)
                : command.spec();
        if (!CheckResultMerger.canBeProbed(requested)) {
            return CommandOutcome.rejected(RejectionReason.PROBE_REFUSED);
        }
        touch(key, previous == null ? ChangeReason.REGISTERED : ChangeReason.REPLACED);
        if (previous != null) {
            leases.replace(previous.leaseId(), key);
            preservation.recovered(previous.leaseId());
        }
        InstanceSpec spec = requested.toBuilder()
                .key(previous == null ? catalog.internKey(key) : previous.key())
                .build();
        Lease lease = leases.grant(spec.key(), spec.ttlMillis(), nowMillis);
        ChangeReason reason = previous == null ? ChangeReason.REGISTERED : ChangeReason.REPLACED;
        catalog.put(Instance.registered(spec, lease.id(), stamp, reason));
        releaseIfRecovered(key.service());
        return new CommandOutcome.Registered(lease.id());
    }

    private @Nullable CommandOutcome checkExisting(Instance previous, RegisterInstance command) {
        if (command.expectedRevision() != 0 && command.expectedRevision() != previous.modifiedRevision()) {
            return new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, previous.modifiedRevision());
        }
        if (command.condition() == Condition.IF_ABSENT) {
            return new CommandOutcome.Rejected(RejectionReason.INSTANCE_EXISTS, previous.leaseId());
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && previous.leaseId() > command.previousLeaseId()) {
            return new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, previous.leaseId());
        }
        return null;
    }

    private @Nullable CommandOutcome checkNew(RegisterInstance command) {
        if (command.expectedRevision() != 0) {
            return CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND);
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && leases.wasReplaced(command.previousLeaseId())) {
            return CommandOutcome.rejected(RejectionReason.LEASE_REPLACED);
        }
        if (catalog.sizeOf(command.spec().key().service()) >= settings.maxInstancesPerService()) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_INSTANCES, settings.maxInstancesPerService());
        }
        if (catalog.size() >= settings.maxInstances()) {
            return new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, settings.maxInstances());
        }
        return null;
    }

    @Override
    public CommandOutcome renew(RenewLeases command) {
        if (command.policyBefore() != RenewLeases.ANY_POLICY && grants.access().revision() >= command.policyBefore()) {
            return CommandOutcome.rejected(RejectionReason.PERMISSION_CHANGED);
        }
        SortedSet<ServiceKey> reviving = new TreeSet<>();
        List<Long> recovered = new ArrayList<>();
        List<Long> replaced = new ArrayList<>();
        List<Long> unknown = new ArrayList<>();
        for (int i = 0; i < command.size(); i++) {
            Lease lease = leases.find(command.leaseId(i));
            if (lease == null) {
                (leases.wasReplaced(command.leaseId(i)) ? replaced : unknown).add(command.leaseId(i));
            } else {
                leases.renew(lease, nowMillis);
                if (revive(lease)) {
                    recovered.add(lease.id());
                    reviving.add(lease.key().service());
                }
            }
        }
        reviving.forEach(this::releaseIfRecovered);
        return new CommandOutcome.Renewed(recovered, replaced, unknown);
    }

    private boolean revive(Lease lease) {
        if (lease.deadlineMillis() > nowMillis) {
            return false; // fast path: a lease cannot be expired before its deadline
        }
        Instance instance = instanceOf(lease);
        if (!instance.expired()) {
            return false;
        }
        touch(lease.key(), ChangeReason.RECOVERED);
        catalog.put(instance.recovered(stamp));
        preservation.recovered(lease.id());
        return true;
    }

    @Override
    public CommandOutcome update(UpdateInstance command) {
        Instance instance = catalog.find(command.key());
        CommandOutcome rejection = checkLease(instance, command.leaseId());
        if (rejection != null || instance == null) {
            return rejection == null ? CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND) : rejection;
        }
        if (command.expectedRevision() != UpdateInstance.ANY
                && command.expectedRevision() != instance.modifiedRevision()) {
            return new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, instance.modifiedRevision());
        }
        InstanceSpec updated = command.appliedTo(instance.spec());
        if (supportsProbes() && command.checks() != null) {
            updated = CheckResultMerger.afterUpdate(instance.spec(), updated, nowMillis);
        }
        return CheckResultMerger.canBeProbed(updated)
                ? change(instance, updated)
                : CommandOutcome.rejected(RejectionReason.PROBE_REFUSED);
    }

    private boolean supportsProbes() {
        return featureLevel >= FeatureLevel.PROBES;
    }

    @Override
    public CommandOutcome reportCheck(ReportCheck command) {
        Instance instance = catalog.find(command.key());
        CommandOutcome rejection = checkLease(instance, command.leaseId());
        if (rejection != null || instance == null) {
            return rejection == null ? CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND) : rejection;
        }
        HealthCheck check = instance.spec().findCheck(command.name()).orElse(null);
        if (check == null || (command.probe() != null && !check.hasProbe(command.probe()))) {
            return CommandOutcome.rejected(RejectionReason.CHECK_NOT_FOUND);
        }
        return change(instance, CheckResultMerger.afterReport(instance.spec(), command, nowMillis));
    }

    private CommandOutcome change(Instance instance, InstanceSpec updated) {
        if (updated.equals(instance.spec())) {
            return new CommandOutcome.Updated(instance.modifiedRevision());
        }
        touch(instance.key(), ChangeReason.UPDATED);
        catalog.put(instance.updated(updated, stamp));
        return new CommandOutcome.Updated(stamp.revision());
    }

    @Override
    public CommandOutcome deregister(DeregisterInstance command) {
        Instance instance = catalog.find(command.key());
        CommandOutcome rejection = checkLease(instance, command.leaseId());
        if (rejection != null || instance == null) {
            return rejection == null ? CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND) : rejection;
        }
        touch(command.key(), ChangeReason.DEREGISTERED);
        preservation.recovered(instance.leaseId());
        remove(instance);
        return CommandOutcome.DONE;
    }

    /** Fencing check: returns a rejection if the caller gave a lease id that is not the instance's current lease, otherwise null. */
    private @Nullable CommandOutcome checkLease(@Nullable Instance instance, long leaseId) {
        if (leaseId == UpdateInstance.ANY || (instance != null && instance.leaseId() == leaseId)) {
            return null;
        }
        if (instance != null && leaseId < instance.leaseId()) {
            return new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, instance.leaseId());
        }
        return CommandOutcome.rejected(
                leases.wasReplaced(leaseId) ? RejectionReason.LEASE_REPLACED : RejectionReason.LEASE_UNKNOWN);
    }

    @Override
    public CommandOutcome expire(ExpireLeases command) {
        if (command.proposerTerm() != term || startedTerm != term) {
            return CommandOutcome.DONE; // proposed by a deposed leader, or before this term's grace period started
        }
        preservation.evictOld(nowMillis, detectsPartitions() ? SelfPreservation.RETENTION_MILLIS : 0);
        SortedSet<ServiceKey> affected = new TreeSet<>();
        SortedSet<String> zones = new TreeSet<>();
        Map<Long, Instance> removable = new TreeMap<>();
        for (LeaseRef seen : command.leases()) {
            Lease lease = leases.find(seen.id());
            if (lease != null && lease.renewals() == seen.renewals()) {
                Instance instance = instanceOf(lease);
                if (!instance.expired() && lease.expiresAtMillis(graceUntilMillis) <= nowMillis) {
                    instance = markExpired(lease, instance);
                    affected.add(lease.key().service());
                    zones.add(instance.spec().zone());
                }
                if (instance.isRemovableAt(nowMillis)) {
                    removable.put(lease.id(), instance);
                }
            }
        }
        // Decide on self-preservation before removing anything, because it prevents removal.
        if (detectsPartitions()) {
            preserveIfPartitioned(zones);
        } else {
            affected.forEach(this::preserveIfMassExpiry);
        }
        removable.values().forEach(this::removeUnlessPreserved);
        return CommandOutcome.DONE;
    }

    private Instance markExpired(Lease lease, Instance instance) {
        touch(lease.key(), ChangeReason.LAPSED);
        Instance expired = instance.expired(stamp);
        catalog.put(expired);
        preservation.expired(lease, detectsPartitions() ? instance.spec().zone() : ZoneLiveness.ALL_ZONES, nowMillis);
        return expired;
    }

    @Override
    public CommandOutcome removeCritical(RemoveCritical command) {
        if (command.proposerTerm() != term || startedTerm != term) {
            return CommandOutcome.DONE;
        }
        for (long leaseId : command.leaseIds()) {
            Lease lease = leases.find(leaseId);
            if (lease != null && instanceOf(lease).criticalRemovalAtMillis(graceUntilMillis) <= nowMillis) {
                removeUnlessPreserved(instanceOf(lease));
            }
        }
        return CommandOutcome.DONE;
    }

    private void removeUnlessPreserved(Instance instance) {
        if (!preservation.preserved(instance.key().service())) {
            touch(instance.key(), ChangeReason.EXPIRED);
            preservation.removed(instance.leaseId());
            remove(instance);
        }
    }

    private void preserveIfMassExpiry(ServiceKey service) {
        if (!preservation.preserved(service) && preservation.isMassExpiry(service, catalog.sizeOf(service), settings)) {
            preserve(service, PreservedService.ALL);
        }
    }

    private boolean detectsPartitions() {
        return featureLevel >= FeatureLevel.PARTITION_DETECTION;
    }

    /**
     * Checks whether the zones in which leases just expired, or the whole registry, appear partitioned. If so, considers self-preservation
     * for every service with a recent expiry there, including services whose leases expired earlier.
     */
    private void preserveIfPartitioned(SortedSet<String> zones) {
        if (zones.isEmpty()) {
            return;
        }
        zones.add(ZoneLiveness.ALL_ZONES);
        zones.removeIf(zone -> !catalog.liveness().isUnresponsive(zone, settings.massExpiryMinLeases()));
        if (!zones.isEmpty()) {
            preservation.affectedServices(zones).forEach(this::preserveIfTooFewLive);
        }
    }

    private void preserveIfTooFewLive(ServiceKey key) {
        Service service = Objects.requireNonNull(catalog.find(key), "a lapsed instance is there until it is removed");
        List<RecentExpiry> expiries = preservation.expiriesOf(key);
        long minLive = PreservationThreshold.minLive(
                service, expiries.size(), () -> oldestRenewalMillis(expiries), settings.massExpiryPercent());
        if (minLive != PreservedService.ALL) {
            preserve(key, minLive);
        }
    }

    private long oldestRenewalMillis(List<RecentExpiry> expiries) {
        return expiries.stream()
                .flatMap(lapse -> Stream.ofNullable(leases.find(lapse.leaseId())))
                .mapToLong(lease -> lease.deadlineMillis() - lease.ttlMillis())
                .min()
                .orElseThrow();
    }

    private void preserve(ServiceKey service, long minLive) {
        touchPreserved(service, instance -> instance.touched(stamp, ChangeReason.HELD));
        preservation.preserve(new PreservedService(service, nowMillis + settings.maxPreservationMillis(), minLive));
    }

    /**
     * Ends self-preservation if the service has enough live instances again. The remaining expired instances may be about to recover too,
     * so their removal delay restarts.
     */
    private void releaseIfRecovered(ServiceKey key) {
        Service service = catalog.find(key);
        if (service != null && preservation.hasRecovered(service)) {
            touchPreserved(key, instance -> instance.preservationEnded(stamp));
            preservation.release(key);
        }
    }

    /**
     * Records the start or end of self-preservation as a change to each retained instance. Must be called before the transition, to capture
     * the previous state. An instance that expired in this same command keeps that change reason.
     */
    private void touchPreserved(ServiceKey service, UnaryOperator<Instance> touched) {
        for (RecentExpiry lapse : preservation.expiriesOf(service)) {
            Lease lease = leases.find(lapse.leaseId());
            if (lease != null) {
                touch(lease.key(), ChangeReason.HELD);
                Instance instance = instanceOf(lease);
                if (instance.modifiedRevision() != stamp.revision()) {
                    catalog.put(touched.apply(instance));
                }
            }
        }
    }

    @Override
    public CommandOutcome beginTerm(BeginTerm command) {
        if (command.proposerTerm() == term) {
            startedTerm = term;
            graceUntilMillis = nowMillis + settings.graceMillis();
        }
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome adoptSettings(AdoptSettings command) {
        settings = command.settings();
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome setOverride(SetOverride command) {
        OverrideScope scope = command.scope();
        CommandOutcome rejection = overrides.find(scope) == null ? checkNew(scope) : null;
        if (rejection != null) {
            return rejection;
        }
        long expiresAtMillis = command.expiresAfterMillis() == StatusOverride.NEVER
                ? StatusOverride.NEVER
                : nowMillis + command.expiresAfterMillis();
        StatusOverride override =
                new StatusOverride(scope, command.status(), command.reason(), command.owner(), expiresAtMillis);
        if (!override.equals(overrides.find(scope))) {
            changeOverride(scope, () -> overrides.put(override));
        }
        return CommandOutcome.DONE;
    }

    private @Nullable CommandOutcome checkNew(OverrideScope scope) {
        if (scope.isWide()) {
            return overrides.wideCount() < OverrideTable.MAX_WIDE
                    ? null
                    : new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, OverrideTable.MAX_WIDE);
        }
        return overrides.instanceCount() < settings.maxInstances()
                ? null
                : new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, settings.maxInstances());
    }

    @Override
    public CommandOutcome clearOverride(ClearOverride command) {
        if (overrides.find(command.scope()) == null) {
            return CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND);
        }
        changeOverride(command.scope(), () -> overrides.remove(command.scope()));
        return CommandOutcome.DONE;
    }

    /** Runs a change to the status overrides, and records a change only for the instances whose effective override differs afterwards. */
    private void changeOverride(OverrideScope scope, Runnable change) {
        List<InstanceView> before =
                catalog.within(scope).stream().map(this::view).toList();
        change.run();
        for (InstanceView view : before) {
            Instance instance = view.instance();
            if (!Objects.equals(view.override(), overrides.effectiveFor(instance.spec()))) {
                collector.touch(instance.key(), view, ChangeReason.OVERRIDDEN);
                catalog.put(instance.touched(stamp, ChangeReason.OVERRIDDEN));
            }
        }
    }

    @Override
    public CommandOutcome releaseHold(ReleaseHold command) {
        if (!preservation.preserved(command.service())) {
            return CommandOutcome.rejected(RejectionReason.SERVICE_NOT_HELD);
        }
        release(command.service());
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome endDue(EndDue command) {
        if (command.proposerTerm() != term) {
            return CommandOutcome.DONE;
        }
        overrides.expired(nowMillis).forEach(due -> changeOverride(due.scope(), () -> overrides.remove(due.scope())));
        preservation.due(nowMillis).forEach(this::release);
        grants.removeExpired(stamp);
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome barrier(Barrier command) {
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome compareStates(CompareStates command) {
        boolean comparable = command.logIndex() > comparison.comparedIndex() && command.logIndex() < logIndex;
        if (command.proposerTerm() == term && comparable) {
            comparison = comparison.after(command);
        }
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome raiseFeatureLevel(RaiseFeatureLevel command) {
        if (command.proposerTerm() == term) {
            featureLevel = Math.max(featureLevel, command.level());
        }
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome foundCluster(FoundCluster command) {
        leases.initBootstrapId(command.bootstrapId());
        return CommandOutcome.DONE;
    }

    @Override
    public CommandOutcome setGrant(SetGrant command) {
        return grants.set(command, stamp);
    }

    @Override
    public CommandOutcome revokeGrant(RevokeGrant command) {
        return grants.revoke(command.principal(), stamp);
    }

    @Override
    public CommandOutcome setClosed(SetClosed command) {
        return grants.setEnforced(command.enforced(), stamp);
    }

    private void release(ServiceKey service) {
        touchPreserved(service, instance -> instance.touched(stamp, ChangeReason.HELD));
        preservation.release(service);
    }

    private void remove(Instance instance) {
        leases.remove(instance.leaseId());
        catalog.remove(instance.key(), stamp.revision());
    }

    private Instance instanceOf(Lease lease) {
        Instance instance = catalog.find(lease.key());
        if (instance == null || instance.leaseId() != lease.id()) {
            throw new IllegalStateException("lease " + lease.id() + " without its instance " + lease.key());
        }
        return instance;
    }

    private void touch(InstanceKey key, ChangeReason reason) {
        Instance before = catalog.find(key);
        collector.touch(key, before == null ? null : view(before), reason);
    }

    private InstanceView view(Instance instance) {
        return new InstanceView(instance, overrides.effectiveFor(instance.spec()), preservation.retains(instance));
    }

    /** Returns the changes made by this command, with the new revision, or null if nothing changed. */
    public @Nullable ChangeSet changes() {
        if (collector.isEmpty() && grants.access().revision() != stamp.revision()) {
            return null;
        }
        return collector.changes(stamp.revision(), nowMillis, key -> {
            Instance after = catalog.find(key);
            return after == null ? null : view(after);
        });
    }

    public ClusterSettings settings() {
        return settings;
    }

    public long graceUntilMillis() {
        return graceUntilMillis;
    }

    public long startedTerm() {
        return startedTerm;
    }

    public DigestComparison comparison() {
        return comparison;
    }

    public int featureLevel() {
        return featureLevel;
    }
}
