package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain StatusOverride#effectiveFor effective override} of many instances, one service after another. Unless an override
 * names an instance or a group, all instances of a service in one zone have the same, so it is searched only once.
 */
final class EffectiveOverrideCache {
    private final NavigableMap<OverrideScope, StatusOverride> overrides;
    private final Map<String, Optional<StatusOverride>> byZone = new TreeMap<>();
    private @Nullable ServiceKey service;
    private boolean dependsOnlyOnZone;

    EffectiveOverrideCache(NavigableMap<OverrideScope, StatusOverride> overrides) {
        this.overrides = overrides;
    }

    /** Returns the override in effect for an instance, or null if there is none. */
    @Nullable
    StatusOverride find(Instance instance) {
        if (!instance.key().service().equals(service)) {
            select(instance.key().service());
        }
        if (!dependsOnlyOnZone || instance.weighting().withoutShare()) {
            return StatusOverride.effectiveFor(overrides, instance);
        }
        return byZone.computeIfAbsent(
                        instance.spec().zone(),
                        zone -> Optional.ofNullable(StatusOverride.effectiveFor(overrides, instance)))
                .orElse(null);
    }

    private void select(ServiceKey next) {
        service = next;
        byZone.clear();
        boolean namesInstance = overrides.ceilingKey(OverrideScope.of(new InstanceKey(next, "")))
                        instanceof OverrideScope.InstanceScope first
                && first.key().service().equals(next);
        // Groups sort last.
        dependsOnlyOnZone = !namesInstance && (overrides.isEmpty() || !(overrides.lastKey() instanceof InstanceGroup));
    }
}
