package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The status overrides on instances, services and zones. They persist when instances register and deregister. */
final class OverrideTable {
    /**
     * Maximum number of overrides on services and zones. All nodes must enforce the same limit, so changing it requires a new feature
     * level.
     */
    static final int MAX_WIDE = 1_000;

    private static final int OVERRIDE = 10;

    private final FingerprintedMap<OverrideScope, StatusOverride> overrides;
    private int wideCount;

    OverrideTable(TreePMap<OverrideScope, StatusOverride> overrides) {
        this.overrides = new FingerprintedMap<>(OVERRIDE, overrides);
        this.wideCount =
                (int) overrides.keySet().stream().filter(OverrideScope::isWide).count();
    }

    @Nullable
    StatusOverride find(OverrideScope scope) {
        return overrides.find(scope);
    }

    /** Returns the status override in effect for an instance, or null if there is none. */
    @Nullable
    StatusOverride effectiveFor(InstanceSpec spec) {
        return StatusOverride.effectiveFor(overrides.map(), spec);
    }

    void put(StatusOverride override) {
        if (override.scope().isWide() && find(override.scope()) == null) {
            wideCount++;
        }
        overrides.put(override.scope(), override);
    }

    void remove(OverrideScope scope) {
        if (scope.isWide() && find(scope) != null) {
            wideCount--;
        }
        overrides.remove(scope);
    }

    void removeAll(List<OverrideScope> scopes) {
        overrides.batch(scopes.size(), () -> scopes.forEach(this::remove));
    }

    /** Returns the number of overrides on single instances. */
    int instanceCount() {
        return overrides.size() - wideCount;
    }

    /** Returns the number of overrides on services and zones. */
    int wideCount() {
        return wideCount;
    }

    /** Returns the overrides that have expired by the given registry time. */
    List<StatusOverride> expired(long nowMillis) {
        return overrides.map().values().stream()
                .filter(override -> override.isExpiredAt(nowMillis))
                .toList();
    }

    TreePMap<OverrideScope, StatusOverride> map() {
        return overrides.map();
    }

    long sum() {
        return overrides.sum();
    }
}
