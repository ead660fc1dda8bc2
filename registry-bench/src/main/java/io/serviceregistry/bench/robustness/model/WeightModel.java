package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SetWeightOverride;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Models weight overrides and warm-ups. */
record WeightModel(ModelState state, ModelChangeCollector changes, ReadModel reads) {
    static final int LEVEL = 11;

    private static final int MAX_OVERRIDES = 10_000;
    private static final int MAX_SELECTORS = 16;

    Outcome set(SetWeightOverride command) {
        WeightScopeRecord scope = command.getScope();
        if (!state.weights.containsKey(scope)) {
            if (command.getWeight() == 0) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_OVERRIDE_NOT_FOUND);
            }
            long selectors = overridesOf(scope.getNamespace(), scope.getService())
                    .filter(each -> !each.getScope().getSelector().isEmpty())
                    .count();
            if (!scope.getSelector().isEmpty() && selectors >= MAX_SELECTORS) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_SELECTORS);
            }
            long count = state.level >= QuotaModel.LEVEL
                    ? overridesOf(scope.getNamespace(), scope.getService()).count()
                    : state.weights.size();
            if (count >= MAX_OVERRIDES) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_OVERRIDES);
            }
        }
        if (command.getWeight() == 0) {
            state.weights.remove(scope);
        } else {
            WeightOverrideRecord override = WeightOverrideRecord.newBuilder()
                    .setScope(scope)
                    .setWeight(command.getWeight())
                    .setReason(command.getReason())
                    .setOwner(command.getOwner())
                    .setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()))
                    .build();
            Optional<Outcome> overQuota = checkQuota(override);
            if (overQuota.isPresent()) {
                return overQuota.get();
            }
            state.weights.put(scope, override);
        }
        updateInstances();
        return ModelOutcomes.DONE;
    }

    private Optional<Outcome> checkQuota(WeightOverrideRecord override) {
        WeightScopeRecord scope = override.getScope();
        WeightOverrideRecord previous = state.weights.get(scope);
        var kind = scope.getInstanceId().isEmpty() ? ModelOverrideScope.Kind.SERVICE : ModelOverrideScope.Kind.INSTANCE;
        return new QuotaModel(state)
                .check(
                        new ModelOverrideScope(kind, scope.getNamespace(), scope.getService(), scope.getInstanceId()),
                        ModelSizes.weight(override) - (previous == null ? 0 : ModelSizes.weight(previous)));
    }

    void removeExpired() {
        if (state.weights.values().removeIf(override -> state.isDue(override.getExpiresAtMillis()))) {
            updateInstances();
        }
    }

    /** Sets the weight and the warm-up of a changed instance. {@code ready} is its previous state, if that process was ready. */
    InstanceRecord.Builder derive(Optional<InstanceRecord> ready, InstanceRecord.Builder instance) {
        instance.clearWarmupMillis().clearWarmupStartedAtMillis();
        if (state.level >= LEVEL && isReady(instance.build())) {
            long declared = WarmupSyntax.millis(metadata(instance.getSpec()));
            if (ready.isPresent()) {
                instance.setWarmupMillis(ready.get().getWarmupMillis())
                        .setWarmupStartedAtMillis(ready.get().getWarmupStartedAtMillis());
            } else if (declared > 0) {
                instance.setWarmupMillis(declared).setWarmupStartedAtMillis(state.nowMillis);
            }
        }
        return weighted(instance);
    }

    boolean isReady(InstanceRecord instance) {
        return ReadModel.isHealthy(ReadModel.statusIfAlive(instance, reads.effectiveOverride(instance)));
    }

    private void updateInstances() {
        for (InstanceRecord instance : state.allInstances().toList()) {
            InstanceRecord.Builder weighted = weighted(instance.toBuilder());
            if (!weighted.build().equals(instance)) {
                changes.modify(weighted, ChangeReason.CHANGE_REASON_OVERRIDDEN);
            }
        }
    }

    private InstanceRecord.Builder weighted(InstanceRecord.Builder instance) {
        InstanceSpec spec = instance.getSpec();
        return overridesOf(spec.getKey().getNamespace(), spec.getKey().getService())
                .filter(override -> covers(override.getScope(), spec))
                .min(Comparator.comparingInt(WeightModel::rank).thenComparingInt(WeightOverrideRecord::getWeight))
                .map(override -> instance.setOverriddenWeight(override.getWeight()))
                .orElseGet(instance::clearOverriddenWeight);
    }

    private Stream<WeightOverrideRecord> overridesOf(String namespace, String service) {
        return state.weights.values().stream()
                .filter(each -> each.getScope().getNamespace().equals(namespace)
                        && each.getScope().getService().equals(service));
    }

    private static int rank(WeightOverrideRecord override) {
        if (!override.getScope().getInstanceId().isEmpty()) {
            return 0;
        }
        return override.getScope().getSelector().isEmpty() ? 2 : 1;
    }

    private static boolean covers(WeightScopeRecord scope, InstanceSpec spec) {
        return scope.getInstanceId().isEmpty()
                ? SelectorSyntax.parse(scope.getSelector()).stream()
                        .allMatch(term -> term.matches(spec.getTagsList(), spec.getZone(), metadata(spec)))
                : scope.getInstanceId().equals(spec.getKey().getInstanceId());
    }

    private static Map<String, String> metadata(InstanceSpec spec) {
        Map<String, String> metadata = new HashMap<>();
        spec.getMetadataList().forEach(entry -> metadata.put(entry.getKey(), entry.getValue()));
        return metadata;
    }
}
