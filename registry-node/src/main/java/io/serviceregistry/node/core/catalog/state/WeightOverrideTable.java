package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The weight overrides. They persist when instances register and deregister. Changing a limit requires a new feature level. */
final class WeightOverrideTable {
    /** The limit for one service, or for the cluster below {@link FeatureLevel#QUOTAS}. */
    static final int MAX_OVERRIDES = 10_000;

    /** Bounds the work of a registration or an update, which evaluates every selector and share of its service. */
    static final int MAX_SELECTORS_PER_SERVICE = 16;

    private static final int WEIGHT_OVERRIDE = 28;

    private final ApplyContext context;
    private final FingerprintedMap<WeightScope, WeightOverride> overrides;

    /** Derived from {@link #overrides}. */
    private final SortedMap<ServiceKey, List<ServiceWeights.Rule>> rules = new TreeMap<>();

    WeightOverrideTable(ApplyContext context, TreePMap<WeightScope, WeightOverride> overrides, QuotaDomain quotas) {
        this.context = context;
        this.overrides = new FingerprintedMap<>(
                WEIGHT_OVERRIDE,
                overrides,
                (override, sign) -> quotas.add(override.scope().service().namespace(), 0, sign * override.heapBytes()));
        overrides.values().stream().filter(ServiceWeights.Rule::isNeededFor).forEach(this::index);
    }

    ServiceWeights of(ServiceKey service) {
        return new ServiceWeights(map(), rules.getOrDefault(service, List.of()), context.featureLevel());
    }

    /** See {@link ServiceWeights#effectiveFor}. */
    @Nullable
    Integer effectiveFor(InstanceSpec declared) {
        return overrides.size() == 0 ? null : of(declared.key().service()).effectiveFor(declared);
    }

    /** Returns the limit that the override would exceed, or 0 if there is none. */
    int exceededLimit(WeightOverride override, int featureLevel) {
        WeightScope scope = override.scope();
        if (ServiceWeights.Rule.isNeededFor(override)
                && of(scope.service()).rulesExcept(scope).size() >= MAX_SELECTORS_PER_SERVICE) {
            return MAX_SELECTORS_PER_SERVICE;
        }
        int count = featureLevel >= FeatureLevel.QUOTAS
                ? ServiceWeights.overridesOf(map(), scope.service()).size()
                : overrides.size();
        return overrides.find(scope) == null && count >= MAX_OVERRIDES ? MAX_OVERRIDES : 0;
    }

    void put(WeightOverride override) {
        overrides.put(override.scope(), override);
        index(override);
    }

    void remove(WeightScope scope) {
        overrides.remove(scope);
        setRules(scope.service(), of(scope.service()).rulesExcept(scope));
    }

    TreePMap<WeightScope, WeightOverride> map() {
        return overrides.map();
    }

    long sum() {
        return overrides.sum();
    }

    private void index(WeightOverride override) {
        ServiceKey service = override.scope().service();
        setRules(service, of(service).with(override).rules());
    }

    private void setRules(ServiceKey service, List<ServiceWeights.Rule> changed) {
        rules.compute(service, (key, old) -> changed.isEmpty() ? null : changed);
    }
}
