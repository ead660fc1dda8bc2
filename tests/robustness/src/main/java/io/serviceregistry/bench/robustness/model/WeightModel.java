package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.proto.log.v1.CorrectShare;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SetWeightOverride;
import io.serviceregistry.proto.log.v1.ShiftTraffic;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Models weight overrides and warm-ups. */
record WeightModel(ModelState state, ModelChangeCollector changes, ReadModel reads) {
    private static final int ALL_CALLS = 10_000;

    private static final int MAX_OVERRIDES = 10_000;
    private static final int MAX_SELECTORS = 16;

    Outcome set(SetWeightOverride command, String author) {
        WeightScopeRecord scope = command.getScope();
        if (command.getWeight() != 0) {
            return put(WeightOverrideRecord.newBuilder()
                    .setScope(scope)
                    .setWeight(command.getWeight())
                    .setReason(command.getReason())
                    .setOwner(command.getOwner())
                    .setSetBy(author)
                    .setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()))
                    .build());
        }
        if (state.weights.remove(scope) == null) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_OVERRIDE_NOT_FOUND);
        }
        updateInstances(List.of(scope));
        return ModelOutcomes.DONE;
    }

    Outcome shift(ShiftTraffic command, String author) {
        WeightOverrideRecord.Builder edited =
                state.weights.getOrDefault(command.getScope(), WeightOverrideRecord.getDefaultInstance()).toBuilder()
                        .setScope(command.getScope())
                        .setWeight(command.getWeight())
                        .setOwner(command.getOwner())
                        .setSetBy(author)
                        .clearShare();
        if (command.hasShare()) {
            edited.setShare(command.getShare());
        }
        if (command.hasReason()) {
            edited.setReason(command.getReason());
        }
        if (command.hasExpiresAfterMillis() || state.isDue(edited.getExpiresAtMillis())) {
            edited.setExpiresAtMillis(state.expiryAfter(command.getExpiresAfterMillis()));
        }
        return command.getIfAvailable() && countEmptied(state.weights, command.getScope(), edited.build()) > 0
                ? ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LAST_HEALTHY_INSTANCE, 1)
                : put(edited.build());
    }

    Outcome correct(CorrectShare command) {
        WeightOverrideRecord stored = state.weights.get(command.getScope());
        if (command.getProposerTerm() == state.term
                && stored != null
                && hasShare(stored, command.getShare().getBasisPoints())) {
            state.weights.put(
                    command.getScope(),
                    stored.toBuilder()
                            .setWeight(command.getWeight())
                            .setShare(command.getShare())
                            .build());
            updateInstances(List.of(command.getScope()));
        }
        return ModelOutcomes.DONE;
    }

    /** Returns the number of services that would lose their last healthy, or last live and healthy, instance if a table of overrides had this row. */
    <K, V> long countEmptied(Map<K, V> table, K key, V row) {
        Set<List<String>> offered = servicesOf(healthy());
        Set<List<String>> reliable = servicesOf(reliable());
        V previous = table.put(key, row);
        updateFallbacks(state.weights.keySet());
        offered.removeAll(servicesOf(healthy()));
        reliable.removeAll(servicesOf(reliable()));
        table.compute(key, (same, assumed) -> previous);
        updateFallbacks(state.weights.keySet());
        return Stream.concat(offered.stream(), reliable.stream()).distinct().count();
    }

    /** Returns true if a service has a reliable instance once the fallbacks are updated. Leaves them as they are. */
    boolean hasReliable(ModelServiceKey service) {
        Map<WeightScopeRecord, WeightOverrideRecord> before = Map.copyOf(state.weights);
        updateFallbacks(state.weights.keySet());
        boolean found = reliable()
                .anyMatch(spec -> ModelInstanceKey.of(spec.getKey()).service().equals(service));
        state.weights.putAll(before);
        return found;
    }

    /** Returns true if a service has healthy instances, but no reliable one. */
    boolean hasOnlyRetained(ModelServiceKey service) {
        return !hasReliable(service)
                && healthy()
                        .anyMatch(spec ->
                                ModelInstanceKey.of(spec.getKey()).service().equals(service));
    }

    private static Set<List<String>> servicesOf(Stream<InstanceSpec> instances) {
        return instances
                .map(InstanceSpec::getKey)
                .map(key -> List.of(key.getNamespace(), key.getService()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private Outcome put(WeightOverrideRecord override) {
        WeightScopeRecord scope = override.getScope();
        Predicate<WeightOverrideRecord> isRule =
                each -> each.hasShare() || !each.getScope().getSelector().isEmpty();
        long rules = overridesOf(scope.getNamespace(), scope.getService())
                .filter(isRule.and(each -> !each.getScope().equals(scope)))
                .count();
        if (isRule.test(override) && rules >= MAX_SELECTORS) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_SELECTORS);
        }
        long count = overridesOf(scope.getNamespace(), scope.getService()).count();
        if (!state.weights.containsKey(scope) && count >= MAX_OVERRIDES) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_OVERRIDES, MAX_OVERRIDES);
        }
        return checkQuota(override).orElseGet(() -> {
            state.weights.put(scope, override);
            updateInstances(List.of(scope));
            return ModelOutcomes.DONE;
        });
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
        List<WeightOverrideRecord> due = state.weights.values().stream()
                .filter(override -> state.isDue(override.getExpiresAtMillis()))
                .toList();
        if (state.weights.values().removeAll(due)) {
            updateInstances(due.stream()
                    .filter(WeightOverrideRecord::hasShare)
                    .map(WeightOverrideRecord::getScope)
                    .toList());
        }
    }

    /** Ends every command, because any may change whether a share of all calls has a healthy instance. */
    void afterCommand() {
        if (updateFallbacks(state.weights.keySet())) {
            updateInstances(List.of());
        }
    }

    /** Updates the shares of all calls in the services of these scopes. Returns true if one has changed. */
    private boolean updateFallbacks(Collection<WeightScopeRecord> scopes) {
        boolean changed = false;
        for (WeightOverrideRecord share : List.copyOf(state.weights.values())) {
            WeightScopeRecord scope = share.getScope();
            BiPredicate<String, String> inService = (namespace, service) ->
                    namespace.equals(scope.getNamespace()) && service.equals(scope.getService());
            if (hasShare(share, ALL_CALLS)
                    && scopes.stream().anyMatch(each -> inService.test(each.getNamespace(), each.getService()))) {
                boolean serves = reliable()
                        .anyMatch(spec -> inService.test(
                                        spec.getKey().getNamespace(),
                                        spec.getKey().getService())
                                && covers(scope, spec));
                WeightOverrideRecord updated = share.toBuilder()
                        .setWeight(0)
                        .setShare(share.getShare().toBuilder().setRestFactor(serves ? 0 : 1))
                        .build();
                changed |= !updated.equals(state.weights.put(scope, updated));
            }
        }
        return changed;
    }

    /** Returns the instances on whose account others may be drained. */
    private Stream<InstanceSpec> reliable() {
        return healthy()
                .filter(spec ->
                        !state.instance(ModelInstanceKey.of(spec.getKey())).hasLapsedAtMillis());
    }

    private Stream<InstanceSpec> healthy() {
        return state.allInstances()
                .filter(instance -> reads.withoutLease(
                                weighted(instance.toBuilder()).build())
                        .getHealthy())
                .map(InstanceRecord::getSpec);
    }

    /** Sets the weight and the warm-up of a changed instance. {@code ready} is its previous state, if that process was ready. */
    InstanceRecord.Builder derive(Optional<InstanceRecord> ready, InstanceRecord.Builder instance) {
        weighted(instance).clearWarmupMillis().clearWarmupStartedAtMillis();
        if (isReady(instance.build())) {
            long declared = WarmupSyntax.millis(metadata(instance.getSpec()));
            if (ready.isPresent()) {
                instance.setWarmupMillis(ready.get().getWarmupMillis())
                        .setWarmupStartedAtMillis(ready.get().getWarmupStartedAtMillis());
            } else if (declared > 0) {
                instance.setWarmupMillis(declared).setWarmupStartedAtMillis(state.nowMillis);
            }
        }
        return instance;
    }

    boolean isReady(InstanceRecord instance) {
        return ReadModel.isHealthy(ReadModel.statusIfAlive(instance, reads.effectiveOverride(instance)));
    }

    private void updateInstances(List<WeightScopeRecord> changed) {
        updateFallbacks(changed);
        for (InstanceRecord instance : state.allInstances().toList()) {
            InstanceRecord.Builder weighted = weighted(instance.toBuilder());
            if (!weighted.build().equals(instance)) {
                if (isWithoutShare(instance) != isWithoutShare(weighted.build())) {
                    derive(Optional.of(instance).filter(this::isReady), weighted);
                }
                boolean keepsReason = instance.getModifiedRevision() == changes.revisionAfter()
                        && instance.getReason() != ChangeReason.CHANGE_REASON_HELD_VALUE;
                changes.modify(
                        weighted,
                        keepsReason
                                ? ChangeReason.forNumber(instance.getReason())
                                : ChangeReason.CHANGE_REASON_OVERRIDDEN);
            }
        }
    }

    private InstanceRecord.Builder weighted(InstanceRecord.Builder instance) {
        InstanceSpec spec = instance.getSpec();
        List<WeightOverrideRecord> all = overridesOf(
                        spec.getKey().getNamespace(), spec.getKey().getService())
                .toList();
        List<WeightOverrideRecord> matching = all.stream()
                .filter(override -> covers(override.getScope(), spec))
                .toList();
        boolean exclusive = all.stream()
                .anyMatch(each -> hasShare(each, ALL_CALLS) && each.getShare().getRestFactor() == 0);
        if (matching.stream().anyMatch(each -> hasShare(each, 0))
                || (exclusive && matching.stream().noneMatch(WeightOverrideRecord::hasShare))) {
            return instance.setOverriddenWeight(0);
        }
        Optional<WeightOverrideRecord> applied = matching.stream()
                .filter(each -> !hasShare(each, ALL_CALLS))
                .min(Comparator.comparingInt(WeightModel::rank)
                        .thenComparingInt(
                                each -> each.hasShare() ? each.getShare().getBasisPoints() : each.getWeight())
                        .thenComparing(each -> each.getScope().getSelector()));
        long factor = all.stream()
                .mapToInt(each -> each.getShare().getRestFactor())
                .max()
                .orElse(1);
        if (factor > 1 && applied.filter(WeightOverrideRecord::hasShare).isEmpty()) {
            return instance.setOverriddenWeight((int) Math.min(
                    1_000_000,
                    factor * applied.map(WeightOverrideRecord::getWeight).orElse(spec.getWeight())));
        }
        return applied.map(override -> instance.setOverriddenWeight(override.getWeight()))
                .orElseGet(instance::clearOverriddenWeight);
    }

    static boolean isWithoutShare(InstanceRecord instance) {
        return instance.hasOverriddenWeight() && instance.getOverriddenWeight() == 0;
    }

    private static boolean hasShare(WeightOverrideRecord override, int basisPoints) {
        return override.hasShare() && override.getShare().getBasisPoints() == basisPoints;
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
        return override.hasShare() ? 1 : override.getScope().getSelector().isEmpty() ? 3 : 2;
    }

    private static boolean covers(WeightScopeRecord scope, InstanceSpec spec) {
        return scope.getInstanceId().isEmpty()
                ? matches(scope.getSelector(), spec)
                : scope.getInstanceId().equals(spec.getKey().getInstanceId());
    }

    static boolean matches(String selector, InstanceSpec spec) {
        return SelectorSyntax.parse(selector).stream()
                .allMatch(term -> term.matches(ExclusiveTagModel.requested(spec), spec.getZone(), metadata(spec)));
    }

    private static Map<String, String> metadata(InstanceSpec spec) {
        Map<String, String> metadata = new HashMap<>();
        spec.getMetadataList().forEach(entry -> metadata.put(entry.getKey(), entry.getValue()));
        return metadata;
    }
}
