package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The weight overrides. They persist when instances register and deregister. Changing a limit requires a new feature level. */
final class WeightOverrideTable {
    /** The limit for one service, or for the cluster below {@link FeatureLevel#QUOTAS}. */
    static final int MAX_OVERRIDES = 10_000;

    /** Bounds the work of a registration or an update, which evaluates every selector of its service. */
    static final int MAX_SELECTORS_PER_SERVICE = 16;

    private static final int WEIGHT_OVERRIDE = 28;

    private final FingerprintedMap<WeightScope, WeightOverride> overrides;

    /** The parsed selectors; derived from {@link #overrides}. */
    private final SortedMap<WeightScope, Predicate<InstanceSpec>> selectors = new TreeMap<>();

    WeightOverrideTable(TreePMap<WeightScope, WeightOverride> overrides, QuotaDomain quotas) {
        this.overrides = new FingerprintedMap<>(
                WEIGHT_OVERRIDE,
                overrides,
                (override, sign) -> quotas.add(override.scope().service().namespace(), 0, sign * override.heapBytes()));
        overrides.keySet().forEach(this::index);
    }

    /** Returns the weight set for the instance, or else the lowest of the matching selectors, or else that of its service, or null. */
    @Nullable
    Integer effectiveFor(InstanceSpec spec) {
        if (overrides.size() == 0) {
            return null;
        }
        ServiceKey service = spec.key().service();
        WeightOverride own = overrides.find(new WeightScope(service, spec.key().instanceId(), ""));
        if (own != null) {
            return own.weight();
        }
        return selectorsOf(service).entrySet().stream()
                .filter(selector -> selector.getValue().test(spec))
                .map(selector -> Objects.requireNonNull(overrides.find(selector.getKey())))
                .min(Comparator.comparingInt(WeightOverride::weight))
                .or(() -> Optional.ofNullable(overrides.find(new WeightScope(service, "", ""))))
                .map(WeightOverride::weight)
                .orElse(null);
    }

    /** Returns the limit that an override with this scope would exceed, or 0 if there is none. */
    int exceededLimit(WeightScope scope, int featureLevel) {
        if (overrides.find(scope) != null) {
            return 0;
        }
        if (scope.hasSelector() && selectorsOf(scope.service()).size() >= MAX_SELECTORS_PER_SERVICE) {
            return MAX_SELECTORS_PER_SERVICE;
        }
        ServiceKey next =
                new ServiceKey(scope.service().namespace(), scope.service().service() + '\0');
        int count = featureLevel >= FeatureLevel.QUOTAS
                ? map().subMap(new WeightScope(scope.service(), "", ""), new WeightScope(next, "", ""))
                        .size()
                : overrides.size();
        return count >= MAX_OVERRIDES ? MAX_OVERRIDES : 0;
    }

    void put(WeightOverride override) {
        overrides.put(override.scope(), override);
        index(override.scope());
    }

    void remove(WeightScope scope) {
        overrides.remove(scope);
        selectors.remove(scope);
    }

    TreePMap<WeightScope, WeightOverride> map() {
        return overrides.map();
    }

    long sum() {
        return overrides.sum();
    }

    private SortedMap<WeightScope, Predicate<InstanceSpec>> selectorsOf(ServiceKey service) {
        return selectors.subMap(new WeightScope(service, "", ""), new WeightScope(service, "\0", ""));
    }

    private void index(WeightScope scope) {
        if (scope.hasSelector()) {
            selectors.put(scope, parse(scope.selector()));
        }
    }

    /** The API rejects an invalid selector. In the log, it matches nothing, because apply must not throw. */
    private static Predicate<InstanceSpec> parse(String selector) {
        try {
            List<SelectorSyntax.Term> terms = SelectorSyntax.parse(selector);
            return spec -> terms.stream().allMatch(term -> term.matches(spec.tags(), spec.zone(), spec.metadata()));
        } catch (IllegalArgumentException invalid) {
            return spec -> false;
        }
    }
}
