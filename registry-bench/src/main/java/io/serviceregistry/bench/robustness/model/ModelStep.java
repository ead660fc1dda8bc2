package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.ExpireLeases;
import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LeaseRef;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Origin;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RegisterInstance;
import io.serviceregistry.proto.log.v1.RemoveCritical;
import io.serviceregistry.proto.log.v1.RenewLeases;
import io.serviceregistry.proto.log.v1.Renewed;
import io.serviceregistry.proto.log.v1.ReportCheck;
import io.serviceregistry.proto.log.v1.UpdateInstance;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Instance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Executes one command on the model, after it has passed authorization and deduplication. Follows the command table in docs/internals/model.md. Each
 * command uses a new instance.
 */
final class ModelStep {
    private static final int MAX_REPLACED = 100_000;
    private static final int MAX_WIDE = 1_000;

    private record Touched(Optional<Instance> before, ChangeReason reason) {}

    private final ModelState state;
    private final SelfPreservationModel preservation;
    private final ReadModel reads;
    private final AccessControlModel grants;
    private final HealthCheckModel checks;
    private final SortedMap<InstanceName, Touched> touched = new TreeMap<>();

    ModelStep(ModelState state, SelfPreservationModel preservation, ReadModel reads, AccessControlModel grants) {
        this.state = state;
        this.preservation = preservation;
        this.reads = reads;
        this.grants = grants;
        this.checks = new HealthCheckModel(state);
    }

    Outcome perform(LoggedCommand command) {
        return switch (command.getCommandCase()) {
            case REGISTER -> register(command.getRegister());
            case RENEW -> renew(command.getRenew());
            case UPDATE -> update(command.getUpdate());
            case DEREGISTER ->
                deregister(
                        command.getDeregister().getKey(),
                        command.getDeregister().getLeaseId());
            case EXPIRE -> expire(command.getExpire());
            case BEGIN_TERM -> {
                if (command.getBeginTerm().getProposerTerm() == state.term) {
                    state.startedTerm = state.term;
                    state.graceUntilMillis = state.nowMillis + state.settings.getGraceMillis();
                }
                yield ModelOutcomes.DONE;
            }
            case ADOPT_SETTINGS -> {
                state.settings = command.getAdoptSettings().getSettings();
                yield ModelOutcomes.DONE;
            }
            case SET_OVERRIDE -> {
                var set = command.getSetOverride();
                yield set(new ModelOverride(
                        ModelOverrideScope.of(set.getKey()),
                        set.getStatus(),
                        set.getReason(),
                        set.getOwner(),
                        state.expiryAfter(set.getExpiresAfterMillis())));
            }
            case SET_WIDE_OVERRIDE -> {
                var set = command.getSetWideOverride();
                yield set(new ModelOverride(
                        ModelOverrideScope.of(set.getScope()),
                        set.getStatus(),
                        set.getReason(),
                        set.getOwner(),
                        state.expiryAfter(set.getExpiresAfterMillis())));
            }
            case CLEAR_OVERRIDE ->
                clear(ModelOverrideScope.of(command.getClearOverride().getKey()));
            case CLEAR_WIDE_OVERRIDE ->
                clear(ModelOverrideScope.of(command.getClearWideOverride().getScope()));
            case RELEASE_HOLD ->
                release(new ServiceName(
                        command.getReleaseHold().getNamespace(),
                        command.getReleaseHold().getService()));
            case END_DUE -> {
                if (command.getEndDue().getProposerTerm() == state.term) {
                    expireDue();
                }
                yield ModelOutcomes.DONE;
            }
            case RAISE_FEATURE_LEVEL -> {
                if (command.getRaiseFeatureLevel().getProposerTerm() == state.term) {
                    state.level =
                            Math.max(state.level, command.getRaiseFeatureLevel().getLevel());
                }
                yield ModelOutcomes.DONE;
            }
            case FOUND_CLUSTER -> {
                if (state.bootstrapId == 0) {
                    state.bootstrapId = Math.max(
                            state.nextLeaseId, command.getFoundCluster().getFoundingId());
                    state.nextLeaseId = state.bootstrapId;
                }
                yield ModelOutcomes.DONE;
            }
            case SET_GRANT -> grants.set(command.getSetGrant());
            case REVOKE_GRANT -> grants.revoke(command.getRevokeGrant().getWho());
            case SET_CLOSED -> grants.setClosed(command.getSetClosed().getClosed());
            case REPORT_CHECK -> report(command.getReportCheck());
            case REMOVE_CRITICAL -> removeCritical(command.getRemoveCritical());
            case BARRIER, COMPARE_STATES -> ModelOutcomes.DONE;
            case COMMAND_NOT_SET ->
                throw new IllegalArgumentException("the model does not support the command: " + command);
        };
    }

    /** Returns the changes that the command made to instances. The caller must advance the revision first. */
    List<ModelChange> changes() {
        List<ModelChange> changes = new ArrayList<>();
        touched.forEach((name, first) -> changes.add(
                new ModelChange(name, first.before(), state.find(name).map(reads::withoutLease), first.reason())));
        return changes;
    }

    boolean changedAnything() {
        return !touched.isEmpty() || state.access.getRevision() == revisionAfter();
    }

    private long revisionAfter() {
        return state.revision + 1;
    }

    private Outcome register(RegisterInstance command) {
        InstanceSpec spec = command.getSpec();
        InstanceName name = InstanceName.of(spec.getKey());
        Optional<InstanceRecord> previous = state.find(name);
        Optional<Outcome> rejection =
                previous.isPresent() ? checkReplace(previous.get(), command) : checkCreate(name.service(), command);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<InstanceSpec> kept = checks.merge(
                previous.orElse(InstanceRecord.getDefaultInstance()).getSpec(), spec, false);
        if (kept.isEmpty()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_PROBE_REFUSED);
        }
        ChangeReason reason =
                previous.isPresent() ? ChangeReason.CHANGE_REASON_REPLACED : ChangeReason.CHANGE_REASON_REGISTERED;
        touch(name, reason);
        previous.ifPresent(instance -> replace(name, instance.getLeaseId()));
        long leaseId = state.nextLeaseId++;
        LeaseRecord.Builder lease = LeaseRecord.newBuilder()
                .setLeaseId(leaseId)
                .setKey(spec.getKey())
                .setTtlMillis(spec.getTtlMillis());
        if (spec.getTtlMillis() != 0) {
            lease.setDeadlineMillis(state.nowMillis + spec.getTtlMillis());
        }
        state.leases.put(leaseId, lease.build());
        state.put(InstanceRecord.newBuilder()
                .setSpec(kept.get())
                .setLeaseId(leaseId)
                .setRegisteredRevision(revisionAfter())
                .setModifiedRevision(revisionAfter())
                .setRegisteredAtMillis(state.nowMillis)
                .setModifiedAtMillis(state.nowMillis)
                .setReason(reason.getNumber())
                .build());
        releaseIfRecovered(name.service());
        return Outcome.newBuilder().setRegisteredLeaseId(leaseId).build();
    }

    private static Optional<Outcome> checkReplace(InstanceRecord previous, RegisterInstance command) {
        long present = previous.getModifiedRevision();
        if (command.getExpectedRevision() != 0 && command.getExpectedRevision() != present) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_REVISION_MISMATCH, present));
        }
        if (command.getIfAbsent()) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_INSTANCE_EXISTS, previous.getLeaseId()));
        }
        return command.hasPreviousLeaseId() && command.getPreviousLeaseId() < previous.getLeaseId()
                ? Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LEASE_REPLACED, previous.getLeaseId()))
                : Optional.empty();
    }

    private Optional<Outcome> checkCreate(ServiceName service, RegisterInstance command) {
        if (command.getExpectedRevision() != 0) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_INSTANCE_NOT_FOUND));
        }
        if (command.hasPreviousLeaseId() && state.replaced.containsKey(command.getPreviousLeaseId())) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LEASE_REPLACED));
        }
        if (state.sizeOf(service) >= state.settings.getMaxInstancesPerService()) {
            return Optional.of(ModelOutcomes.rejected(
                    ErrorReason.ERROR_REASON_TOO_MANY_INSTANCES, state.settings.getMaxInstancesPerService()));
        }
        return state.instances() >= state.settings.getMaxInstances()
                ? Optional.of(ModelOutcomes.rejected(
                        ErrorReason.ERROR_REASON_REGISTRY_FULL, state.settings.getMaxInstances()))
                : Optional.empty();
    }

    private void replace(InstanceName name, long leaseId) {
        state.leases.remove(leaseId);
        state.replaced.put(leaseId, name);
        if (state.replaced.size() > MAX_REPLACED) {
            state.replaced.remove(state.replaced.firstKey());
        }
        preservation.recovered(leaseId);
    }

    private Outcome renew(RenewLeases command) {
        if (command.getRightsBefore() != 0 && state.access.getRevision() >= command.getRightsBefore()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_PERMISSION_CHANGED);
        }
        Renewed.Builder renewed = Renewed.newBuilder();
        long leaseId = 0;
        for (long delta : command.getLeaseIdDeltasList()) {
            leaseId += delta;
            LeaseRecord lease = state.leases.get(leaseId);
            if (lease != null) {
                renew(lease);
                recover(lease, renewed);
            } else if (state.replaced.containsKey(leaseId)) {
                renewed.addReplaced(leaseId);
            } else {
                renewed.addUnknown(leaseId);
            }
        }
        renewed.getRecoveredList().stream()
                .flatMap(recovered -> Stream.ofNullable(state.leases.get(recovered)))
                .map(lease -> InstanceName.of(lease.getKey()).service())
                .distinct()
                .forEach(this::releaseIfRecovered);
        return Outcome.newBuilder().setRenewed(renewed).build();
    }

    private void renew(LeaseRecord lease) {
        LeaseRecord.Builder next = lease.toBuilder().setRenewals(lease.getRenewals() + 1);
        if (lease.getTtlMillis() != 0) {
            next.setDeadlineMillis(state.nowMillis + lease.getTtlMillis());
        }
        state.leases.put(lease.getLeaseId(), next.build());
    }

    private void recover(LeaseRecord lease, Renewed.Builder renewed) {
        InstanceName name = InstanceName.of(lease.getKey());
        InstanceRecord instance = instance(name);
        if (instance.hasLapsedAtMillis()) {
            touch(name, ChangeReason.CHANGE_REASON_RECOVERED);
            put(instance.toBuilder().clearLapsedAtMillis(), ChangeReason.CHANGE_REASON_RECOVERED);
            preservation.recovered(lease.getLeaseId());
            renewed.addRecovered(lease.getLeaseId());
        }
    }

    private Outcome update(UpdateInstance command) {
        InstanceName name = InstanceName.of(command.getKey());
        Optional<InstanceRecord> found = state.find(name);
        Optional<Outcome> rejection = checkLease(found, command.getLeaseId());
        if (rejection.isPresent()) {
            return rejection.get();
        }
        InstanceRecord instance = found.orElseThrow();
        long present = instance.getModifiedRevision();
        if (command.getExpectedRevision() != 0 && command.getExpectedRevision() != present) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_REVISION_MISMATCH, present);
        }
        InstanceSpec requested = updated(instance.getSpec(), command);
        Optional<InstanceSpec> kept =
                command.hasChecks() ? checks.merge(instance.getSpec(), requested, true) : Optional.of(requested);
        return kept.map(spec -> setSpec(name, spec))
                .orElse(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_PROBE_REFUSED));
    }

    private Outcome report(ReportCheck command) {
        InstanceName name = InstanceName.of(command.getKey());
        return checkLease(state.find(name), command.getLeaseId())
                .or(() -> checks.reported(instance(name).getSpec(), command).map(spec -> setSpec(name, spec)))
                .orElse(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_CHECK_NOT_FOUND));
    }

    private Outcome setSpec(InstanceName name, InstanceSpec updated) {
        InstanceRecord instance = instance(name);
        if (updated.equals(instance.getSpec())) {
            return Outcome.newBuilder()
                    .setUpdatedRevision(instance.getModifiedRevision())
                    .build();
        }
        touch(name, ChangeReason.CHANGE_REASON_UPDATED);
        put(instance.toBuilder().setSpec(updated), ChangeReason.CHANGE_REASON_UPDATED);
        return Outcome.newBuilder().setUpdatedRevision(revisionAfter()).build();
    }

    private static InstanceSpec updated(InstanceSpec spec, UpdateInstance command) {
        InstanceSpec.Builder updated = spec.toBuilder();
        if (command.getStatusValue() != 0) {
            updated.setStatus(command.getStatus());
        }
        if (command.hasMetadata()) {
            updated.clearMetadata().addAllMetadata(command.getMetadata().getEntriesList());
        }
        if (command.hasChecks()) {
            updated.clearChecks()
                    .addAllChecks(command.getChecks().getChecksList().stream()
                            .sorted(Comparator.comparing(Check::getName))
                            .toList());
        }
        if (command.getWeight() != 0) {
            updated.setWeight(command.getWeight());
        }
        if (command.hasOrigin()) {
            updated.setOrigin(command.getOrigin());
        }
        if (updated.getOrigin().equals(Origin.getDefaultInstance())) {
            updated.clearOrigin();
        }
        return updated.build();
    }

    private Outcome deregister(InstanceKey key, long leaseId) {
        InstanceName name = InstanceName.of(key);
        Optional<InstanceRecord> found = state.find(name);
        Optional<Outcome> rejection = checkLease(found, leaseId);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        touch(name, ChangeReason.CHANGE_REASON_DEREGISTERED);
        preservation.recovered(found.orElseThrow().getLeaseId());
        remove(name, found.orElseThrow().getLeaseId());
        return ModelOutcomes.DONE;
    }

    private Optional<Outcome> checkLease(Optional<InstanceRecord> instance, long leaseId) {
        long currentLease = instance.map(InstanceRecord::getLeaseId).orElse(0L);
        if (leaseId == 0 || (instance.isPresent() && currentLease == leaseId)) {
            return instance.isPresent()
                    ? Optional.empty()
                    : Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_INSTANCE_NOT_FOUND));
        }
        if (instance.isPresent() && leaseId < currentLease) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LEASE_REPLACED, currentLease));
        }
        return Optional.of(ModelOutcomes.rejected(
                state.replaced.containsKey(leaseId)
                        ? ErrorReason.ERROR_REASON_LEASE_REPLACED
                        : ErrorReason.ERROR_REASON_LEASE_UNKNOWN));
    }

    private Outcome expire(ExpireLeases command) {
        if (command.getProposerTerm() != state.term || state.startedTerm != state.term) {
            return ModelOutcomes.DONE;
        }
        preservation.evictOld();
        SortedSet<ServiceName> affected = new TreeSet<>();
        SortedSet<String> zones = new TreeSet<>();
        for (LeaseRef seen : command.getLeasesList()) {
            findIfNotRenewed(seen).filter(this::expireIfDue).ifPresent(lease -> {
                InstanceName name = InstanceName.of(lease.getKey());
                affected.add(name.service());
                zones.add(instance(name).getSpec().getZone());
            });
        }
        if (preservation.usesZoneRule() && !affected.isEmpty()) {
            preservation.affectedServices(zones).forEach(service -> {
                long requiredAlive = preservation.requiredAlive(service);
                if (requiredAlive != 0) {
                    preserve(service, requiredAlive);
                }
            });
        } else {
            affected.stream()
                    .filter(service -> !preservation.isActive(service) && preservation.isMassExpiry(service))
                    .forEach(service -> preserve(service, 0));
        }
        for (LeaseRef seen : command.getLeasesList()) {
            findIfNotRenewed(seen).ifPresent(this::removeIfDue);
        }
        return ModelOutcomes.DONE;
    }

    private void preserve(ServiceName service, long requiredAlive) {
        touchExpired(service);
        preservation.activate(service, requiredAlive);
    }

    private Optional<LeaseRecord> findIfNotRenewed(LeaseRef seen) {
        return Optional.ofNullable(state.leases.get(seen.getLeaseId()))
                .filter(lease -> lease.getRenewals() == seen.getRenewals());
    }

    private boolean expireIfDue(LeaseRecord lease) {
        InstanceName name = InstanceName.of(lease.getKey());
        InstanceRecord instance = instance(name);
        if (instance.hasLapsedAtMillis()
                || LeaseExpiryRule.expiresAt(lease, state.graceUntilMillis) > state.nowMillis) {
            return false;
        }
        touch(name, ChangeReason.CHANGE_REASON_LAPSED);
        put(
                instance.toBuilder().setLapses(instance.getLapses() + 1).setLapsedAtMillis(state.nowMillis),
                ChangeReason.CHANGE_REASON_LAPSED);
        preservation.onExpired(lease, instance.getSpec().getZone());
        return true;
    }

    private void removeIfDue(LeaseRecord lease) {
        InstanceName name = InstanceName.of(lease.getKey());
        InstanceRecord instance = instance(name);
        InstanceSpec spec = instance.getSpec();
        if (instance.hasLapsedAtMillis()
                && spec.hasRemoveAfterMillis()
                && instance.getLapsedAtMillis() + spec.getRemoveAfterMillis() <= state.nowMillis) {
            removeUnlessPreserved(lease);
        }
    }

    private Outcome removeCritical(RemoveCritical command) {
        if (command.getProposerTerm() == state.term && state.startedTerm == state.term) {
            for (long leaseId : command.getLeaseIdsList()) {
                LeaseRecord lease = state.leases.get(leaseId);
                if (lease != null && checks.isDue(instance(InstanceName.of(lease.getKey())))) {
                    removeUnlessPreserved(lease);
                }
            }
        }
        return ModelOutcomes.DONE;
    }

    private void removeUnlessPreserved(LeaseRecord lease) {
        InstanceName name = InstanceName.of(lease.getKey());
        if (!preservation.isActive(name.service())) {
            touch(name, ChangeReason.CHANGE_REASON_EXPIRED);
            preservation.removed(lease.getLeaseId());
            remove(name, lease.getLeaseId());
        }
    }

    private Outcome set(ModelOverride override) {
        boolean isNew = !state.overrides.containsKey(override.scope());
        boolean wide = override.scope().isWide();
        long alike = state.overrides.keySet().stream()
                .filter(scope -> scope.isWide() == wide)
                .count();
        if (isNew && wide && alike >= MAX_WIDE) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_WIDE);
        }
        if (isNew && !wide && alike >= state.settings.getMaxInstances()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_REGISTRY_FULL, state.settings.getMaxInstances());
        }
        change(override.scope(), () -> state.overrides.put(override.scope(), override));
        return ModelOutcomes.DONE;
    }

    private Outcome clear(ModelOverrideScope scope) {
        if (!state.overrides.containsKey(scope)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_OVERRIDE_NOT_FOUND);
        }
        change(scope, () -> state.overrides.remove(scope));
        return ModelOutcomes.DONE;
    }

    /** Applies a change to the status overrides, and marks as modified each instance whose effective override changes. */
    private void change(ModelOverrideScope scope, Runnable change) {
        List<InstanceRecord> members = state.services.values().stream()
                .flatMap(service -> service.values().stream())
                .filter(instance -> scope.covers(
                        instance.getSpec().getKey(), instance.getSpec().getZone()))
                .toList();
        List<Instance> viewsBefore = members.stream().map(reads::withoutLease).toList();
        List<Optional<ModelOverride>> overridesBefore =
                members.stream().map(reads::effectiveOverride).toList();
        change.run();
        for (int i = 0; i < members.size(); i++) {
            InstanceRecord instance = members.get(i);
            if (!reads.effectiveOverride(instance).equals(overridesBefore.get(i))) {
                InstanceName name = InstanceName.of(instance.getSpec().getKey());
                touch(name, Optional.of(viewsBefore.get(i)), ChangeReason.CHANGE_REASON_OVERRIDDEN);
                put(instance.toBuilder(), ChangeReason.CHANGE_REASON_OVERRIDDEN);
            }
        }
    }

    private Outcome release(ServiceName service) {
        if (!preservation.isActive(service)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SERVICE_NOT_HELD);
        }
        touchExpired(service);
        preservation.release(service);
        return ModelOutcomes.DONE;
    }

    private void expireDue() {
        List<ModelOverrideScope> ended = state.overrides.values().stream()
                .filter(override -> override.isExpiredAt(state.nowMillis))
                .map(ModelOverride::scope)
                .toList();
        ended.forEach(scope -> change(scope, () -> state.overrides.remove(scope)));
        preservation.due().forEach(this::release);
        grants.removeExpired();
    }

    /** Returns the instances of a service that have a recorded lease expiry and have not been removed. */
    private List<InstanceRecord> expiredInstances(ServiceName service) {
        return preservation.of(service).stream()
                .flatMap(expireIfDue -> Stream.ofNullable(state.leases.get(expireIfDue.getLeaseId())))
                .map(lease -> instance(InstanceName.of(lease.getKey())))
                .toList();
    }

    private void touchExpired(ServiceName service) {
        for (InstanceRecord instance : expiredInstances(service)) {
            touch(InstanceName.of(instance.getSpec().getKey()), ChangeReason.CHANGE_REASON_HELD);
            if (instance.getModifiedRevision() != revisionAfter()) {
                put(instance.toBuilder(), ChangeReason.CHANGE_REASON_HELD);
            }
        }
    }

    /** Ends a service's self-preservation if enough instances are alive again, and restarts the removal delay of its expired instances. */
    private void releaseIfRecovered(ServiceName service) {
        if (preservation.hasRecovered(service)) {
            for (InstanceRecord instance : expiredInstances(service)) {
                touch(InstanceName.of(instance.getSpec().getKey()), ChangeReason.CHANGE_REASON_HELD);
                put(instance.toBuilder().setLapsedAtMillis(state.nowMillis), ChangeReason.CHANGE_REASON_HELD);
            }
            preservation.release(service);
        }
    }

    private void touch(InstanceName name, ChangeReason reason) {
        touch(name, state.find(name).map(reads::withoutLease), reason);
    }

    /**
     * Marks an instance as modified. Keeps the earliest previous state and the latest reason, except that HELD never replaces another
     * reason.
     */
    private void touch(InstanceName name, Optional<Instance> before, ChangeReason reason) {
        Touched first = touched.putIfAbsent(name, new Touched(before, reason));
        if (first != null && reason != ChangeReason.CHANGE_REASON_HELD) {
            touched.put(name, new Touched(first.before(), reason));
        }
    }

    private void put(InstanceRecord.Builder instance, ChangeReason reason) {
        state.put(instance.setModifiedRevision(revisionAfter())
                .setModifiedAtMillis(state.nowMillis)
                .setReason(reason.getNumber())
                .build());
    }

    private void remove(InstanceName name, long leaseId) {
        state.leases.remove(leaseId);
        state.remove(name, revisionAfter());
    }

    private InstanceRecord instance(InstanceName name) {
        return state.find(name).orElseThrow(() -> new IllegalStateException("a lease without its instance " + name));
    }
}
