package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.AdoptSettings;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.BeginTerm;
import io.serviceregistry.node.core.command.ClearOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CompareStates;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.ExpireLeases;
import io.serviceregistry.node.core.command.FoundCluster;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.ReleaseHold;
import io.serviceregistry.node.core.command.RemoveCritical;
import io.serviceregistry.node.core.command.RenewLeases;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.command.SetOverride;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.ChangeReason;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.model.LeaseRef;
import io.serviceregistry.node.core.model.Moment;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.model.StatusOverride;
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
final class Execution implements Command.Visitor<Outcome> {
    private final Catalog catalog;
    private final LeaseTable leases;
    private final Overrides overrides;
    private final StormGovernor governor;
    private final Grants grants;
    private final ChangeCollector collector = new ChangeCollector();
    private final Moment moment;
    private final long nowMillis;
    private final long term;
    private final long logIndex;
    private ClusterSettings settings;
    private long graceUntilMillis;
    private long begunTerm;
    private Agreement agreement;
    private int featureLevel;

    Execution(
            Catalog catalog,
            LeaseTable leases,
            Overrides overrides,
            StormGovernor governor,
            Grants grants,
            ClusterSettings settings,
            long graceUntilMillis,
            long begunTerm,
            Agreement agreement,
            int featureLevel,
            Position here,
            long term) {
        this.catalog = catalog;
        this.leases = leases;
        this.overrides = overrides;
        this.governor = governor;
        this.grants = grants;
        this.settings = settings;
        this.graceUntilMillis = graceUntilMillis;
        this.begunTerm = begunTerm;
        this.agreement = agreement;
        this.featureLevel = featureLevel;
        this.moment = new Moment(here.revision() + 1, here.timeMillis());
        this.nowMillis = here.timeMillis();
        this.term = term;
        this.logIndex = here.logIndex();
    }

    @Override
    public Outcome register(RegisterInstance command) {
        InstanceKey key = command.spec().key();
        Instance former = catalog.find(key);
        Outcome refusal = former == null ? refuseNew(command) : refuseOver(former, command);
        if (refusal != null) {
            return refusal;
        }
        InstanceSpec said = keepsFindings()
                ? Findings.afterRegistration(former == null ? null : former.spec(), command.spec(), nowMillis)
                : command.spec();
        if (!Findings.canBeProbed(said)) {
            return Outcome.rejected(Rejection.PROBE_REFUSED);
        }
        touch(key, former == null ? ChangeReason.REGISTERED : ChangeReason.REPLACED);
        if (former != null) {
            leases.replace(former.leaseId(), key);
            governor.recovered(former.leaseId());
        }
        InstanceSpec spec = said.toBuilder()
                .key(former == null ? catalog.sharing(key) : former.key())
                .build();
        Lease lease = leases.grant(spec.key(), spec.ttlMillis(), nowMillis);
        ChangeReason reason = former == null ? ChangeReason.REGISTERED : ChangeReason.REPLACED;
        catalog.put(Instance.registered(spec, lease.id(), moment, reason));
        releaseWithEnough(key.service());
        return new Outcome.Registered(lease.id());
    }

    private @Nullable Outcome refuseOver(Instance former, RegisterInstance command) {
        if (command.expectedRevision() != 0 && command.expectedRevision() != former.modifiedRevision()) {
            return new Outcome.Rejected(Rejection.REVISION_MISMATCH, former.modifiedRevision());
        }
        if (command.condition() == Condition.IF_ABSENT) {
            return new Outcome.Rejected(Rejection.INSTANCE_EXISTS, former.leaseId());
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && former.leaseId() > command.previousLeaseId()) {
            return new Outcome.Rejected(Rejection.LEASE_REPLACED, former.leaseId());
        }
        return null;
    }

    private @Nullable Outcome refuseNew(RegisterInstance command) {
        if (command.expectedRevision() != 0) {
            return Outcome.rejected(Rejection.INSTANCE_NOT_FOUND);
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && leases.wasReplaced(command.previousLeaseId())) {
            return Outcome.rejected(Rejection.LEASE_REPLACED);
        }
        if (catalog.sizeOf(command.spec().key().service()) >= settings.maxInstancesPerService()) {
            return new Outcome.Rejected(Rejection.TOO_MANY_INSTANCES, settings.maxInstancesPerService());
        }
        if (catalog.size() >= settings.maxInstances()) {
            return new Outcome.Rejected(Rejection.REGISTRY_FULL, settings.maxInstances());
        }
        return null;
    }

    @Override
    public Outcome renew(RenewLeases command) {
        if (command.rightsBefore() != RenewLeases.ANY_RIGHTS && grants.access().revision() >= command.rightsBefore()) {
            return Outcome.rejected(Rejection.PERMISSION_CHANGED);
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
        reviving.forEach(this::releaseWithEnough);
        return new Outcome.Renewed(recovered, replaced, unknown);
    }

    private boolean revive(Lease lease) {
        if (lease.deadlineMillis() > nowMillis) {
            return false; // fast path: a lease cannot be expired before its deadline
        }
        Instance instance = instanceOf(lease);
        if (!instance.lapsed()) {
            return false;
        }
        touch(lease.key(), ChangeReason.RECOVERED);
        catalog.put(instance.recovered(moment));
        governor.recovered(lease.id());
        return true;
    }

    @Override
    public Outcome update(UpdateInstance command) {
        Instance instance = catalog.find(command.key());
        Outcome refusal = refuseHolder(instance, command.leaseId());
        if (refusal != null || instance == null) {
            return refusal == null ? Outcome.rejected(Rejection.INSTANCE_NOT_FOUND) : refusal;
        }
        if (command.expectedRevision() != UpdateInstance.ANY
                && command.expectedRevision() != instance.modifiedRevision()) {
            return new Outcome.Rejected(Rejection.REVISION_MISMATCH, instance.modifiedRevision());
        }
        InstanceSpec updated = command.appliedTo(instance.spec());
        if (keepsFindings() && command.checks() != null) {
            updated = Findings.afterUpdate(instance.spec(), updated, nowMillis);
        }
        return Findings.canBeProbed(updated) ? change(instance, updated) : Outcome.rejected(Rejection.PROBE_REFUSED);
    }

    private boolean keepsFindings() {
        return featureLevel >= FeatureLevel.PROBES;
    }

    @Override
    public Outcome reportCheck(ReportCheck command) {
        Instance instance = catalog.find(command.key());
        Outcome refusal = refuseHolder(instance, command.leaseId());
        if (refusal != null || instance == null) {
            return refusal == null ? Outcome.rejected(Rejection.INSTANCE_NOT_FOUND) : refusal;
        }
        Check check = instance.spec().findCheck(command.name()).orElse(null);
        if (check == null || (command.probe() != null && !check.hasProbe(command.probe()))) {
            return Outcome.rejected(Rejection.CHECK_NOT_FOUND);
        }
        return change(instance, Findings.afterReport(instance.spec(), command, nowMillis));
    }

    private Outcome change(Instance instance, InstanceSpec updated) {
        if (updated.equals(instance.spec())) {
            return new Outcome.Updated(instance.modifiedRevision());
        }
        touch(instance.key(), ChangeReason.UPDATED);
        catalog.put(instance.updated(updated, moment));
        return new Outcome.Updated(moment.revision());
    }

    @Override
    public Outcome deregister(DeregisterInstance command) {
        Instance instance = catalog.find(command.key());
        Outcome refusal = refuseHolder(instance, command.leaseId());
        if (refusal != null || instance == null) {
            return refusal == null ? Outcome.rejected(Rejection.INSTANCE_NOT_FOUND) : refusal;
        }
        touch(command.key(), ChangeReason.DEREGISTERED);
        governor.recovered(instance.leaseId());
        remove(instance);
        return Outcome.DONE;
    }

    /** Fencing check: returns a rejection if the caller gave a lease id that is not the instance's current lease, otherwise null. */
    private @Nullable Outcome refuseHolder(@Nullable Instance instance, long leaseId) {
        if (leaseId == UpdateInstance.ANY || (instance != null && instance.leaseId() == leaseId)) {
            return null;
        }
        if (instance != null && leaseId < instance.leaseId()) {
            return new Outcome.Rejected(Rejection.LEASE_REPLACED, instance.leaseId());
        }
        return Outcome.rejected(leases.wasReplaced(leaseId) ? Rejection.LEASE_REPLACED : Rejection.LEASE_UNKNOWN);
    }

    @Override
    public Outcome expire(ExpireLeases command) {
        if (command.proposerTerm() != term || begunTerm != term) {
            return Outcome.DONE; // proposed by a deposed leader, or before this term's grace period started
        }
        governor.forgetOld(nowMillis, judgesPlaces() ? StormGovernor.MEMORY_MILLIS : 0);
        SortedSet<ServiceKey> struck = new TreeSet<>();
        SortedSet<String> zones = new TreeSet<>();
        Map<Long, Instance> removable = new TreeMap<>();
        for (LeaseRef seen : command.leases()) {
            Lease lease = leases.find(seen.id());
            if (lease != null && lease.renewals() == seen.renewals()) {
                Instance instance = instanceOf(lease);
                if (!instance.lapsed() && lease.lapsesAtMillis(graceUntilMillis) <= nowMillis) {
                    instance = lapse(lease, instance);
                    struck.add(lease.key().service());
                    zones.add(instance.spec().zone());
                }
                if (instance.isRemovableAt(nowMillis)) {
                    removable.put(lease.id(), instance);
                }
            }
        }
        // Decide on self-preservation before removing anything, because it prevents removal.
        if (judgesPlaces()) {
            judgePlaces(zones);
        } else {
            struck.forEach(this::judge);
        }
        removable.values().forEach(this::removeUnlessHeld);
        return Outcome.DONE;
    }

    private Instance lapse(Lease lease, Instance instance) {
        touch(lease.key(), ChangeReason.LAPSED);
        Instance lapsed = instance.lapsed(moment);
        catalog.put(lapsed);
        governor.lapsed(lease, judgesPlaces() ? instance.spec().zone() : Places.REGISTRY, nowMillis);
        return lapsed;
    }

    @Override
    public Outcome removeCritical(RemoveCritical command) {
        if (command.proposerTerm() != term || begunTerm != term) {
            return Outcome.DONE;
        }
        for (long leaseId : command.leaseIds()) {
            Lease lease = leases.find(leaseId);
            if (lease != null && instanceOf(lease).criticalRemovalAtMillis(graceUntilMillis) <= nowMillis) {
                removeUnlessHeld(instanceOf(lease));
            }
        }
        return Outcome.DONE;
    }

    private void removeUnlessHeld(Instance instance) {
        if (!governor.holds(instance.key().service())) {
            touch(instance.key(), ChangeReason.EXPIRED);
            governor.removed(instance.leaseId());
            remove(instance);
        }
    }

    private void judge(ServiceKey service) {
        if (!governor.holds(service) && governor.isStorm(service, catalog.sizeOf(service), settings)) {
            hold(service, Hold.ALL);
        }
    }

    private boolean judgesPlaces() {
        return featureLevel >= FeatureLevel.SILENT_PLACES;
    }

    /**
     * Checks whether the zones in which leases just expired, or the whole registry, appear partitioned. If so, considers self-preservation
     * for every service with a recent expiry there, including services whose leases expired earlier.
     */
    private void judgePlaces(SortedSet<String> zones) {
        if (zones.isEmpty()) {
            return;
        }
        zones.add(Places.REGISTRY);
        zones.removeIf(zone -> !catalog.places().isSilent(zone, settings.stormMinLapses()));
        if (!zones.isEmpty()) {
            governor.strickenIn(zones).forEach(this::judgeLoss);
        }
    }

    private void judgeLoss(ServiceKey key) {
        Service service = Objects.requireNonNull(catalog.find(key), "a lapsed instance is there until it is removed");
        List<Lapse> lapses = governor.lapsesOf(key);
        long enough = Loss.enough(service, lapses.size(), () -> silentSinceMillis(lapses), settings.stormPercent());
        if (enough != Hold.ALL) {
            hold(key, enough);
        }
    }

    private long silentSinceMillis(List<Lapse> lapses) {
        return lapses.stream()
                .flatMap(lapse -> Stream.ofNullable(leases.find(lapse.leaseId())))
                .mapToLong(lease -> lease.deadlineMillis() - lease.ttlMillis())
                .min()
                .orElseThrow();
    }

    private void hold(ServiceKey service, long enough) {
        touchLapsed(service, instance -> instance.touched(moment, ChangeReason.HELD));
        governor.hold(new Hold(service, nowMillis + settings.maxHoldMillis(), enough));
    }

    /**
     * Ends self-preservation if the service has enough live instances again. The remaining expired instances may be about to recover too,
     * so their removal delay restarts.
     */
    private void releaseWithEnough(ServiceKey key) {
        Service service = catalog.find(key);
        if (service != null && governor.hasEnough(service)) {
            touchLapsed(key, instance -> instance.released(moment));
            governor.release(key);
        }
    }

    /**
     * Records the start or end of self-preservation as a change to each retained instance. Must be called before the transition, to capture
     * the previous state. An instance that expired in this same command keeps that change reason.
     */
    private void touchLapsed(ServiceKey service, UnaryOperator<Instance> touched) {
        for (Lapse lapse : governor.lapsesOf(service)) {
            Lease lease = leases.find(lapse.leaseId());
            if (lease != null) {
                touch(lease.key(), ChangeReason.HELD);
                Instance instance = instanceOf(lease);
                if (instance.modifiedRevision() != moment.revision()) {
                    catalog.put(touched.apply(instance));
                }
            }
        }
    }

    @Override
    public Outcome beginTerm(BeginTerm command) {
        if (command.proposerTerm() == term) {
            begunTerm = term;
            graceUntilMillis = nowMillis + settings.graceMillis();
        }
        return Outcome.DONE;
    }

    @Override
    public Outcome adoptSettings(AdoptSettings command) {
        settings = command.settings();
        return Outcome.DONE;
    }

    @Override
    public Outcome setOverride(SetOverride command) {
        OverrideScope scope = command.scope();
        Outcome refusal = overrides.find(scope) == null ? refuseNew(scope) : null;
        if (refusal != null) {
            return refusal;
        }
        long expiresAtMillis = command.expiresAfterMillis() == StatusOverride.NEVER
                ? StatusOverride.NEVER
                : nowMillis + command.expiresAfterMillis();
        StatusOverride override =
                new StatusOverride(scope, command.status(), command.reason(), command.owner(), expiresAtMillis);
        if (!override.equals(overrides.find(scope))) {
            changeOverride(scope, () -> overrides.put(override));
        }
        return Outcome.DONE;
    }

    private @Nullable Outcome refuseNew(OverrideScope scope) {
        if (scope.isWide()) {
            return overrides.wide() < Overrides.MAX_WIDE
                    ? null
                    : new Outcome.Rejected(Rejection.TOO_MANY_OVERRIDES, Overrides.MAX_WIDE);
        }
        return overrides.narrow() < settings.maxInstances()
                ? null
                : new Outcome.Rejected(Rejection.REGISTRY_FULL, settings.maxInstances());
    }

    @Override
    public Outcome clearOverride(ClearOverride command) {
        if (overrides.find(command.scope()) == null) {
            return Outcome.rejected(Rejection.OVERRIDE_NOT_FOUND);
        }
        changeOverride(command.scope(), () -> overrides.remove(command.scope()));
        return Outcome.DONE;
    }

    /** Runs a change to the status overrides, and records a change only for the instances whose effective override differs afterwards. */
    private void changeOverride(OverrideScope scope, Runnable change) {
        List<InstanceView> before =
                catalog.within(scope).stream().map(this::view).toList();
        change.run();
        for (InstanceView view : before) {
            Instance instance = view.instance();
            if (!Objects.equals(view.override(), overrides.holding(instance.spec()))) {
                collector.touch(instance.key(), view, ChangeReason.OVERRIDDEN);
                catalog.put(instance.touched(moment, ChangeReason.OVERRIDDEN));
            }
        }
    }

    @Override
    public Outcome releaseHold(ReleaseHold command) {
        if (!governor.holds(command.service())) {
            return Outcome.rejected(Rejection.SERVICE_NOT_HELD);
        }
        release(command.service());
        return Outcome.DONE;
    }

    @Override
    public Outcome endDue(EndDue command) {
        if (command.proposerTerm() != term) {
            return Outcome.DONE;
        }
        overrides.due(nowMillis).forEach(due -> changeOverride(due.scope(), () -> overrides.remove(due.scope())));
        governor.due(nowMillis).forEach(this::release);
        grants.endDue(moment);
        return Outcome.DONE;
    }

    @Override
    public Outcome barrier(Barrier command) {
        return Outcome.DONE;
    }

    @Override
    public Outcome compareStates(CompareStates command) {
        boolean comparable = command.logIndex() > agreement.comparedIndex() && command.logIndex() < logIndex;
        if (command.proposerTerm() == term && comparable) {
            agreement = agreement.after(command);
        }
        return Outcome.DONE;
    }

    @Override
    public Outcome raiseFeatureLevel(RaiseFeatureLevel command) {
        if (command.proposerTerm() == term) {
            featureLevel = Math.max(featureLevel, command.level());
        }
        return Outcome.DONE;
    }

    @Override
    public Outcome foundCluster(FoundCluster command) {
        leases.found(command.foundingId());
        return Outcome.DONE;
    }

    @Override
    public Outcome setGrant(SetGrant command) {
        return grants.set(command, moment);
    }

    @Override
    public Outcome revokeGrant(RevokeGrant command) {
        return grants.revoke(command.who(), moment);
    }

    @Override
    public Outcome setClosed(SetClosed command) {
        return grants.setClosed(command.closed(), moment);
    }

    private void release(ServiceKey service) {
        touchLapsed(service, instance -> instance.touched(moment, ChangeReason.HELD));
        governor.release(service);
    }

    private void remove(Instance instance) {
        leases.end(instance.leaseId());
        catalog.remove(instance.key(), moment.revision());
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
        return new InstanceView(instance, overrides.holding(instance.spec()), governor.keeps(instance));
    }

    /** Returns the changes made by this command, with the new revision, or null if nothing changed. */
    @Nullable
    ChangeSet changes() {
        if (collector.isEmpty() && grants.access().revision() != moment.revision()) {
            return null;
        }
        return collector.changes(moment.revision(), nowMillis, key -> {
            Instance after = catalog.find(key);
            return after == null ? null : view(after);
        });
    }

    ClusterSettings settings() {
        return settings;
    }

    long graceUntilMillis() {
        return graceUntilMillis;
    }

    long begunTerm() {
        return begunTerm;
    }

    Agreement agreement() {
        return agreement;
    }

    int featureLevel() {
        return featureLevel;
    }
}
