package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.QuotaModel.Reserve;
import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.Origin;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RegisterInstance;
import io.serviceregistry.proto.log.v1.ReportCheck;
import io.serviceregistry.proto.log.v1.UpdateInstance;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Models the commands that register, update and deregister an instance, and that report a health check result. */
record RegistrationModel(
        ModelState state,
        ModelChangeCollector changes,
        SelfPreservationModel preservation,
        LeaseModel leases,
        HealthCheckModel checks,
        WeightModel weights) {
    private static final int MAX_REPLACED = 100_000;
    private static final long MAX_REPLACED_BYTES = 24 << 20;

    Outcome register(RegisterInstance command) {
        InstanceSpec spec = ExclusiveTagModel.declared(command.getSpec());
        ModelInstanceKey name = ModelInstanceKey.of(spec.getKey());
        Optional<InstanceRecord> previous = state.find(name);
        Optional<Outcome> rejection =
                previous.isPresent() ? checkReplace(previous.get(), command) : checkCreate(command);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<InstanceSpec> kept = checks.merge(
                previous.orElse(InstanceRecord.getDefaultInstance()).getSpec(), spec, false);
        if (kept.isEmpty()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_PROBE_REFUSED);
        }
        if (previous.isPresent()
                && command.getKeepLease()
                && SelfPreservationModel.isInSamePlace(previous.get().getSpec(), spec)) {
            InstanceSpec old = previous.get().getSpec();
            InstanceSpec.Builder redefined = kept.get().toBuilder()
                    .setTtlMillis(old.getTtlMillis())
                    .setRemoveAfterMillis(old.getRemoveAfterMillis());
            if (!old.hasRemoveAfterMillis()) {
                redefined.clearRemoveAfterMillis();
            }
            Outcome outcome = setSpec(name, redefined.build());
            return outcome.hasRejected()
                    ? outcome
                    : Outcome.newBuilder()
                            .setRegisteredLeaseId(previous.get().getLeaseId())
                            .build();
        }
        Reserve ifUnknown = command.getPreviousLeaseId() > 0 ? Reserve.HALF : Reserve.NONE;
        Reserve ifNew = state.removedByRegistry.contains(name) ? Reserve.ALL : ifUnknown;
        Reserve reserve = previous.isPresent() ? Reserve.HALF : ifNew;
        Optional<Outcome> overLimit = checkCounts(name.service())
                .filter(full -> previous.isEmpty())
                .or(() -> new QuotaModel(state).check(kept.get(), reserve));
        if (overLimit.isPresent()) {
            List<InstanceRecord> evicted = new EvictionModel(state, weights.reads()).evictedBy(kept.get(), reserve);
            if (evicted.isEmpty()) {
                return overLimit.get();
            }
            evicted.stream()
                    .sorted(Comparator.comparing((InstanceRecord each) -> ModelInstanceKey.of(each)))
                    .forEachOrdered(this::evict);
        }
        ChangeReason reason =
                previous.isPresent() ? ChangeReason.CHANGE_REASON_REPLACED : ChangeReason.CHANGE_REASON_REGISTERED;
        changes.touch(name, reason);
        previous.ifPresent(instance -> replace(name, instance.getLeaseId()));
        long leaseId = state.grantLease(LeaseRecord.newBuilder().setKey(spec.getKey()), spec.getTtlMillis());
        boolean conditional = command.hasPreviousLeaseId() || command.getExpectedRevision() != 0;
        InstanceRecord.Builder registered = InstanceRecord.newBuilder()
                .setSpec(kept.get())
                .setLeaseId(leaseId)
                .setRegisteredRevision(changes.revisionAfter())
                .setModifiedRevision(changes.revisionAfter())
                .setRegisteredAtMillis(state.nowMillis)
                .setModifiedAtMillis(state.nowMillis)
                .setEndpointAgeMillis(preservation.endpointAgeMillis(previous, command))
                .setReason(reason.getNumber());
        Optional<InstanceRecord> ready =
                previous.filter(old -> conditional && !old.hasLapsedAtMillis() && weights.isReady(old));
        state.put(weights.derive(ready, registered).build());
        for (InstanceRecord displaced : preservation.displacedBy(state.instance(name))) {
            changes.modify(displaced.toBuilder(), ChangeReason.CHANGE_REASON_HELD);
            preservation.recovered(displaced.getLeaseId());
        }
        leases.releaseIfRecovered(name.service());
        return Outcome.newBuilder().setRegisteredLeaseId(leaseId).build();
    }

    private static Optional<Outcome> checkReplace(InstanceRecord previous, RegisterInstance command) {
        long present = previous.getModifiedRevision();
        if (command.getExpectedRevision() != 0 && command.getExpectedRevision() != present) {
            return reject(ErrorReason.ERROR_REASON_REVISION_MISMATCH, present);
        }
        if (command.getIfAbsent()) {
            return reject(ErrorReason.ERROR_REASON_INSTANCE_EXISTS, previous.getLeaseId());
        }
        return command.hasPreviousLeaseId() && command.getPreviousLeaseId() < previous.getLeaseId()
                ? reject(ErrorReason.ERROR_REASON_LEASE_REPLACED, previous.getLeaseId())
                : Optional.empty();
    }

    private Optional<Outcome> checkCreate(RegisterInstance command) {
        if (command.getExpectedRevision() != 0) {
            return reject(ErrorReason.ERROR_REASON_INSTANCE_NOT_FOUND, 0);
        }
        return command.hasPreviousLeaseId() && state.replaced.containsKey(command.getPreviousLeaseId())
                ? reject(ErrorReason.ERROR_REASON_LEASE_REPLACED, 0)
                : Optional.empty();
    }

    private Optional<Outcome> checkCounts(ModelServiceKey service) {
        if (state.sizeOf(service) >= state.settings.getMaxInstancesPerService()) {
            return reject(ErrorReason.ERROR_REASON_TOO_MANY_INSTANCES, state.settings.getMaxInstancesPerService());
        }
        return state.instances() >= state.settings.getMaxInstances()
                ? reject(ErrorReason.ERROR_REASON_REGISTRY_FULL, state.settings.getMaxInstances())
                : Optional.empty();
    }

    private void evict(InstanceRecord instance) {
        leases.remove(ModelInstanceKey.of(instance), instance.getLeaseId());
        if (new QuotaModel(state).countsExpiries()) {
            preservation.recovered(instance.getLeaseId());
        }
    }

    private void replace(ModelInstanceKey name, long leaseId) {
        state.leases.remove(leaseId);
        state.addReplaced(leaseId, name);
        if (state.replaced.size() > MAX_REPLACED) {
            state.evictReplaced();
        }
        while (state.replacedBytes > MAX_REPLACED_BYTES) {
            state.evictReplaced();
        }
        preservation.recovered(leaseId);
    }

    Outcome update(UpdateInstance command) {
        ModelInstanceKey name = ModelInstanceKey.of(command.getKey());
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

    Outcome report(ReportCheck command) {
        ModelInstanceKey name = ModelInstanceKey.of(command.getKey());
        return checkLease(state.find(name), command.getLeaseId())
                .or(() ->
                        checks.reported(state.instance(name).getSpec(), command).map(spec -> setSpec(name, spec)))
                .orElse(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_CHECK_NOT_FOUND));
    }

    private Outcome setSpec(ModelInstanceKey name, InstanceSpec updated) {
        QuotaModel quotas = new QuotaModel(state);
        InstanceSpec.Builder fitting = updated.toBuilder();
        if (quotas.check(updated, Reserve.HALF).isPresent()) {
            fitting.getChecksBuilderList().forEach(Check.Builder::clearOutput);
            return quotas.check(fitting.build(), Reserve.HALF).orElseGet(() -> store(name, fitting.build()));
        }
        return store(name, updated);
    }

    private Outcome store(ModelInstanceKey name, InstanceSpec updated) {
        InstanceRecord instance = state.instance(name);
        if (!ExclusiveTagModel.declared(updated).equals(ExclusiveTagModel.declared(instance.getSpec()))) {
            changes.modify(
                    weights.derive(
                            Optional.of(instance).filter(weights::isReady),
                            instance.toBuilder().setSpec(updated)),
                    ChangeReason.CHANGE_REASON_UPDATED);
        }
        long revision = state.instance(name).getModifiedRevision();
        return ModelOutcomes.updated(revision);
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

    Outcome deregister(InstanceKey key, long leaseId) {
        ModelInstanceKey name = ModelInstanceKey.of(key);
        Optional<InstanceRecord> found = state.find(name);
        Optional<Outcome> rejection = checkLease(found, leaseId);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        changes.touch(name, ChangeReason.CHANGE_REASON_DEREGISTERED);
        preservation.recovered(found.orElseThrow().getLeaseId());
        changes.remove(name, found.orElseThrow().getLeaseId());
        return ModelOutcomes.DONE;
    }

    private Optional<Outcome> checkLease(Optional<InstanceRecord> instance, long leaseId) {
        long currentLease = instance.map(InstanceRecord::getLeaseId).orElse(0L);
        if (leaseId == 0 || (instance.isPresent() && currentLease == leaseId)) {
            return instance.isPresent() ? Optional.empty() : reject(ErrorReason.ERROR_REASON_INSTANCE_NOT_FOUND, 0);
        }
        if (instance.isPresent() && leaseId < currentLease) {
            return reject(ErrorReason.ERROR_REASON_LEASE_REPLACED, currentLease);
        }
        boolean replaced = state.replaced.containsKey(leaseId);
        return reject(replaced ? ErrorReason.ERROR_REASON_LEASE_REPLACED : ErrorReason.ERROR_REASON_LEASE_UNKNOWN, 0);
    }

    private static Optional<Outcome> reject(ErrorReason reason, long detail) {
        return Optional.of(ModelOutcomes.rejected(reason, detail));
    }
}
