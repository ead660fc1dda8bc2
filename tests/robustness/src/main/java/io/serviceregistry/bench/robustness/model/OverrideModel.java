package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Instance;
import java.util.List;
import java.util.Optional;

/** Models the commands that set, clear and expire status overrides. */
record OverrideModel(ModelState state, ModelChangeCollector changes, ReadModel reads, WeightModel weights) {
    static final int VACANCY_LEVEL = 14;

    private static final int MAX_WIDE = 1_000;
    private static final int MAX_SIMILAR_GROUPS = 16;

    Outcome set(ModelStatusOverride requested, boolean ifAvailable) {
        ModelStatusOverride override = retimed(requested);
        boolean isNew = !state.overrides.containsKey(override.scope());
        boolean wide = override.scope().isWide();
        long alike = state.overrides.keySet().stream()
                .filter(scope -> scope.isWide() == wide)
                .filter(scope -> scope.namespace().equals(override.scope().namespace()))
                .filter(scope -> wide || scope.name().equals(override.scope().name()))
                .count();
        if (isNew && countSimilarGroups(override.scope()) >= MAX_SIMILAR_GROUPS) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_SIMILAR_GROUPS);
        }
        if (isNew && wide && alike >= MAX_WIDE) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_WIDE);
        }
        long perService = state.settings.getMaxInstancesPerService();
        if (isNew && !wide && alike >= perService) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, perService);
        }
        ModelStatusOverride previous = state.overrides.get(override.scope());
        long bytes = ModelSizes.override(override) - (previous == null ? 0 : ModelSizes.override(previous));
        Optional<Outcome> overQuota = new QuotaModel(state).check(override.scope(), bytes);
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        long emptied = ifAvailable ? weights.countEmptied(state.overrides, override.scope(), override) : 0;
        if (emptied > 0) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LAST_HEALTHY_INSTANCE, emptied);
        }
        change(override.scope(), () -> state.overrides.put(override.scope(), override));
        return ModelOutcomes.DONE;
    }

    private long countSimilarGroups(ModelOverrideScope added) {
        return state.overrides.keySet().stream()
                .filter(scope -> scope.kind() == ModelOverrideScope.Kind.GROUP
                        && scope.kind() == added.kind()
                        && scope.namespace().equals(added.namespace())
                        && scope.name().equals(added.name())
                        && scope.group().getHost().equals(added.group().getHost()))
                .count();
    }

    Outcome clear(ModelOverrideScope scope) {
        if (!state.overrides.containsKey(scope)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_OVERRIDE_NOT_FOUND);
        }
        change(scope, () -> state.overrides.remove(scope));
        return ModelOutcomes.DONE;
    }

    /**
     * Applies a change to the status overrides, and marks as modified each instance whose effective override changes.
     */
    private void change(ModelOverrideScope scope, Runnable change) {
        List<InstanceRecord> members = state.allInstances()
                .filter(instance -> scope.covers(instance.getSpec()))
                .toList();
        List<Instance> viewsBefore = members.stream().map(reads::withoutLease).toList();
        List<Optional<ModelStatusOverride>> overridesBefore =
                members.stream().map(reads::effectiveOverride).toList();
        change.run();
        for (int i = 0; i < members.size(); i++) {
            InstanceRecord instance = members.get(i);
            if (!reads.effectiveOverride(instance).equals(overridesBefore.get(i))) {
                ModelInstanceKey name = ModelInstanceKey.of(instance);
                changes.touch(name, Optional.of(viewsBefore.get(i)), ChangeReason.CHANGE_REASON_OVERRIDDEN);
                boolean wasReady = ReadModel.isHealthy(ReadModel.statusIfAlive(instance, overridesBefore.get(i)));
                changes.modify(
                        weights.derive(wasReady ? Optional.of(instance) : Optional.empty(), instance.toBuilder()),
                        ChangeReason.CHANGE_REASON_OVERRIDDEN);
            }
        }
    }

    private ModelStatusOverride retimed(ModelStatusOverride override) {
        if (override.vacantMillis() == 0) {
            return override;
        }
        if (state.allInstances().anyMatch(instance -> override.scope().covers(instance.getSpec()))) {
            return override.withExpiry(0);
        }
        return override.expiresAtMillis() == 0
                ? override.withExpiry(state.expiryAfter(override.vacantMillis()))
                : override;
    }

    void removeExpired() {
        state.overrides.values().stream()
                .filter(override -> override.vacantMillis() != 0)
                .map(this::retimed)
                .toList()
                .forEach(override -> change(override.scope(), () -> state.overrides.put(override.scope(), override)));
        state.overrides.values().stream()
                .filter(override -> state.isDue(override.expiresAtMillis()))
                .map(ModelStatusOverride::scope)
                .toList()
                .forEach(this::clear);
    }
}
