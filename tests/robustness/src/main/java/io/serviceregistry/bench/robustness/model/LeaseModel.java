package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.SelfPreservationModel.Partition;
import io.serviceregistry.proto.log.v1.ExpireLeases;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LeaseRef;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RemoveCritical;
import io.serviceregistry.proto.log.v1.RenewLeases;
import io.serviceregistry.proto.log.v1.Renewed;
import io.serviceregistry.proto.log.v1.SessionRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Models the renewal and expiry of leases, the removal of expired or critical instances, and when self-preservation
 * starts and ends.
 */
record LeaseModel(
        ModelState state, ModelChangeCollector changes, SelfPreservationModel preservation, HealthCheckModel checks) {
    Outcome renew(RenewLeases command) {
        if (command.getRightsBefore() != 0 && state.access.getRevision() >= command.getRightsBefore()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_PERMISSION_CHANGED);
        }
        Renewed.Builder renewed = Renewed.newBuilder();
        long leaseId = 0;
        for (long delta : command.getLeaseIdDeltasList()) {
            leaseId += delta;
            LeaseRecord lease = state.leases.get(leaseId);
            SessionRecord session = state.sessions.get(leaseId);
            if (lease != null && (session == null || !session.getRevoked())) {
                renew(lease, renewed);
            } else if (state.replaced.containsKey(leaseId)) {
                renewed.addReplaced(leaseId);
            } else {
                renewed.addUnknown(leaseId);
            }
        }
        renewed.getRecoveredList().stream()
                .flatMap(recovered -> Stream.ofNullable(state.leases.get(recovered)))
                .map(lease -> ModelInstanceKey.of(lease.getKey()).service())
                .distinct()
                .forEach(this::releaseIfRecovered);
        return Outcome.newBuilder().setRenewed(renewed).build();
    }

    private void renew(LeaseRecord lease, Renewed.Builder renewed) {
        LeaseRecord.Builder next = lease.toBuilder().setRenewals(lease.getRenewals() + 1);
        if (lease.getTtlMillis() != 0) {
            next.setDeadlineMillis(state.nowMillis + lease.getTtlMillis());
        }
        state.leases.put(lease.getLeaseId(), next.build());
        if (lease.hasSession()) {
            return;
        }
        InstanceRecord instance = state.instance(lease);
        if (instance.hasLapsedAtMillis()) {
            changes.modify(instance.toBuilder().clearLapsedAtMillis(), ChangeReason.CHANGE_REASON_RECOVERED);
            preservation.recovered(lease.getLeaseId());
            renewed.addRecovered(lease.getLeaseId());
        }
    }

    Outcome expire(ExpireLeases command) {
        if (command.getProposerTerm() != state.term || state.startedTerm != state.term) {
            return ModelOutcomes.DONE;
        }
        preservation.evictOld();
        Set<ModelServiceKey> consulted = new TreeSet<>();
        List<LeaseRecord> expired = new ArrayList<>();
        for (LeaseRef seen : command.getLeasesList()) {
            findIfNotRenewed(seen)
                    .filter(LeaseRecord::hasKey)
                    .filter(lease -> expireIfDue(lease, consulted))
                    .ifPresent(expired::add);
        }
        if (!expired.isEmpty()) {
            preservation.affectedServices(expired).forEach((service, partition) -> {
                long requiredAlive = preservation.requiredAlive(service);
                if (requiredAlive == 0
                        && !new WeightModel(state, changes, new ReadModel(state, preservation)).hasReliable(service)) {
                    requiredAlive = preservation.requiredAliveWithoutReliable(service);
                }
                if (requiredAlive != 0) {
                    preserve(service, requiredAlive, partition, consulted);
                }
            });
        }
        command.getLeasesList().stream()
                .sorted(Comparator.comparingLong(LeaseRef::getLeaseId))
                .forEach(seen -> findIfNotRenewed(seen).ifPresent(lease -> {
                    if (!lease.hasSession()) {
                        removeIfDue(lease);
                    } else if (state.expiresAt(lease) <= state.nowMillis) {
                        new LockModel(state, changes).end(lease.getLeaseId());
                    }
                }));
        return ModelOutcomes.DONE;
    }

    private void preserve(
            ModelServiceKey service, long requiredAlive, Partition partition, Set<ModelServiceKey> consulted) {
        List<InstanceRecord> expired = expiredInstances(service);
        List<InstanceRecord> reused = expired.stream()
                .filter(instance -> preservation.isReused(instance, consulted))
                .toList();
        reused.forEach(instance -> preservation.recovered(instance.getLeaseId()));
        if (reused.isEmpty() || reused.size() < expired.size()) {
            touchExpired(service);
            preservation.activate(service, requiredAlive, partition);
        }
    }

    private Optional<LeaseRecord> findIfNotRenewed(LeaseRef seen) {
        return Optional.ofNullable(state.leases.get(seen.getLeaseId()))
                .filter(lease -> lease.getRenewals() == seen.getRenewals());
    }

    private boolean expireIfDue(LeaseRecord lease, Set<ModelServiceKey> consulted) {
        InstanceRecord instance = state.instance(lease);
        if (instance.hasLapsedAtMillis() || state.expiresAt(lease) > state.nowMillis) {
            return false;
        }
        changes.modify(
                instance.toBuilder().setLapses(instance.getLapses() + 1).setLapsedAtMillis(state.nowMillis),
                ChangeReason.CHANGE_REASON_LAPSED);
        preservation.onExpired(lease, instance.getSpec().getZone());
        if (preservation.preserves(instance) && preservation.isReused(instance, consulted)) {
            preservation.recovered(lease.getLeaseId());
        }
        return true;
    }

    private void removeIfDue(LeaseRecord lease) {
        InstanceRecord instance = state.instance(lease);
        InstanceSpec spec = instance.getSpec();
        if (instance.hasLapsedAtMillis()
                && spec.hasRemoveAfterMillis()
                && instance.getLapsedAtMillis() + spec.getRemoveAfterMillis() <= state.nowMillis) {
            removeUnlessPreserved(lease);
        }
    }

    Outcome removeCritical(RemoveCritical command) {
        if (command.getProposerTerm() == state.term && state.startedTerm == state.term) {
            for (long leaseId : command.getLeaseIdsList()) {
                LeaseRecord lease = state.leases.get(leaseId);
                if (lease != null && lease.hasKey() && checks.isDue(state.instance(lease))) {
                    removeUnlessPreserved(lease);
                }
            }
        }
        return ModelOutcomes.DONE;
    }

    private void removeUnlessPreserved(LeaseRecord lease) {
        ModelInstanceKey name = ModelInstanceKey.of(lease.getKey());
        if (!preservation.isActive(name.service())) {
            remove(name, lease.getLeaseId());
        }
    }

    void remove(ModelInstanceKey name, long leaseId) {
        changes.touch(name, ChangeReason.CHANGE_REASON_EXPIRED);
        state.removedByRegistry.add(name);
        preservation.removed(leaseId);
        changes.remove(name, leaseId);
    }

    Outcome release(ModelServiceKey service) {
        if (!preservation.isActive(service)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SERVICE_NOT_HELD);
        }
        touchExpired(service);
        preservation.release(service);
        return ModelOutcomes.DONE;
    }

    /** Returns the instances of a service that have a recorded lease expiry and have not been removed. */
    private List<InstanceRecord> expiredInstances(ModelServiceKey service) {
        return preservation.of(service).stream()
                .flatMap(expiry -> Stream.ofNullable(state.leases.get(expiry.getLeaseId())))
                .map(state::instance)
                .toList();
    }

    private void touchExpired(ModelServiceKey service) {
        for (InstanceRecord instance : expiredInstances(service)) {
            changes.touch(ModelInstanceKey.of(instance), ChangeReason.CHANGE_REASON_HELD);
            if (instance.getModifiedRevision() != changes.revisionAfter()) {
                changes.modify(instance.toBuilder(), ChangeReason.CHANGE_REASON_HELD);
            }
        }
    }

    /**
     * Ends a service's self-preservation if enough instances are alive again, and restarts the removal delay of its
     * expired instances.
     */
    void releaseIfRecovered(ModelServiceKey service) {
        if (preservation.hasRecovered(service)) {
            for (InstanceRecord instance : expiredInstances(service)) {
                changes.modify(
                        instance.toBuilder().setLapsedAtMillis(state.nowMillis), ChangeReason.CHANGE_REASON_HELD);
            }
            preservation.release(service);
        }
    }
}
