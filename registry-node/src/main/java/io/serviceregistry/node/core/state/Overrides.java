package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.StatusOverride;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The status overrides on instances, services and zones. They persist when instances register and deregister. */
final class Overrides {
    /**
     * Maximum number of overrides on services and zones. All nodes must enforce the same limit, so changing it requires a new feature
     * level.
     */
    static final int MAX_WIDE = 1_000;

    private static final int OVERRIDE = 10;

    private final Table<OverrideScope, StatusOverride> overrides;
    private int wide;

    Overrides(TreePMap<OverrideScope, StatusOverride> overrides) {
        this.overrides = new Table<>(OVERRIDE, overrides);
        this.wide =
                (int) overrides.keySet().stream().filter(OverrideScope::isWide).count();
    }

    @Nullable
    StatusOverride find(OverrideScope scope) {
        return overrides.find(scope);
    }

    /** Returns the status override in effect for an instance, or null if there is none. */
    @Nullable
    StatusOverride holding(InstanceSpec spec) {
        return StatusOverride.holding(overrides.map(), spec);
    }

    void put(StatusOverride override) {
        if (override.scope().isWide() && find(override.scope()) == null) {
            wide++;
        }
        overrides.put(override.scope(), override);
    }

    void remove(OverrideScope scope) {
        if (scope.isWide() && find(scope) != null) {
            wide--;
        }
        overrides.remove(scope);
    }

    /** Returns the number of overrides on single instances. */
    int narrow() {
        return overrides.size() - wide;
    }

    /** Returns the number of overrides on services and zones. */
    int wide() {
        return wide;
    }

    /** Returns the overrides that have expired by the given registry time. */
    List<StatusOverride> due(long nowMillis) {
        return overrides.map().values().stream()
                .filter(override -> override.endedAt(nowMillis))
                .toList();
    }

    TreePMap<OverrideScope, StatusOverride> map() {
        return overrides.map();
    }

    long sum() {
        return overrides.sum();
    }
}
