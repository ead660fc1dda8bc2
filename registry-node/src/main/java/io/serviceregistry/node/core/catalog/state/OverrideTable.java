package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The status overrides of all scopes. They persist when instances register and deregister. */
final class OverrideTable {
    /**
     * Maximum number of overrides on the services, zones and groups of a namespace, or of the cluster below {@link FeatureLevel#QUOTAS}. Changing it
     * requires a new feature level.
     */
    static final int MAX_WIDE = 1_000;

    /** Maximum number of groups that differ only in zone and selector. Bounds the work of a read, which tests an instance against each. */
    static final int MAX_SIMILAR_GROUPS = 16;

    private static final int OVERRIDE = 10;

    private final FingerprintedMap<OverrideScope, StatusOverride> overrides;
    private int wideCount;

    OverrideTable(TreePMap<OverrideScope, StatusOverride> overrides, QuotaDomain quotas) {
        this.overrides = new FingerprintedMap<>(
                OVERRIDE,
                overrides,
                (override, sign) -> quotas.add(override.scope().namespace(), 0, sign * override.heapBytes()));
        this.wideCount =
                (int) overrides.keySet().stream().filter(OverrideScope::isWide).count();
    }

    @Nullable
    StatusOverride find(OverrideScope scope) {
        return overrides.find(scope);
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

    /** Returns the number of overrides on single instances of a service. */
    int countOnInstancesOf(ServiceKey service) {
        ServiceKey next = new ServiceKey(service.namespace(), service.service() + '\0');
        return count(OverrideScope.of(new InstanceKey(service, "")), OverrideScope.of(new InstanceKey(next, "")));
    }

    /** Returns the number of overrides on the services, zones and groups of a namespace. */
    int countWideIn(String namespace) {
        String next = namespace + '\0';
        return count(OverrideScope.of(new ServiceKey(namespace, "")), OverrideScope.of(new ServiceKey(next, "")))
                + count(OverrideScope.of(new ZoneKey(namespace, "")), OverrideScope.of(new ZoneKey(next, "")))
                + count(InstanceGroup.first(namespace, "", ""), InstanceGroup.first(next, "", ""));
    }

    int countSimilar(InstanceGroup group) {
        return count(
                InstanceGroup.first(group.namespace(), group.service(), group.host()),
                InstanceGroup.first(group.namespace(), group.service(), group.host() + '\0'));
    }

    private int count(OverrideScope from, OverrideScope to) {
        return overrides.map().subMap(from, to).size();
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
