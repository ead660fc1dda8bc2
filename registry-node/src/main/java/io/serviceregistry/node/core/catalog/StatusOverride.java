package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.catalog.OverrideScope.InstanceScope;
import io.serviceregistry.node.core.catalog.OverrideScope.ServiceScope;
import io.serviceregistry.node.core.catalog.OverrideScope.ZoneScope;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A status that an operator sets for all current and future instances in a scope, such as for maintenance or draining. It can only make an
 * instance's status worse.
 *
 * @param expiresAtMillis the expiry in registry time, or {@link #NEVER}
 */
public record StatusOverride(
        OverrideScope scope, DeclaredInstanceStatus status, String reason, String owner, long expiresAtMillis)
        implements Fingerprint.Part {
    public static final long NEVER = 0;

    /** Returns the override in effect for an instance, or null if there is none. The worst status wins, and then the narrowest scope. */
    public static @Nullable StatusOverride effectiveFor(Map<OverrideScope, StatusOverride> all, InstanceSpec spec) {
        if (all.isEmpty()) {
            return null;
        }
        ServiceKey service = spec.key().service();
        StatusOverride narrow = worse(all.get(new InstanceScope(spec.key())), all.get(new ServiceScope(service)));
        return spec.zone().isEmpty()
                ? narrow
                : worse(narrow, all.get(new ZoneScope(new ZoneKey(service.namespace(), spec.zone()))));
    }

    private static @Nullable StatusOverride worse(@Nullable StatusOverride narrow, @Nullable StatusOverride wide) {
        if (narrow == null || wide == null) {
            return narrow == null ? wide : narrow;
        }
        return wide.status.effective().compareTo(narrow.status.effective()) > 0 ? wide : narrow;
    }

    /** Returns true if the override expires at or before the given registry time. */
    public boolean isExpiredAt(long nowMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= nowMillis;
    }

    /** Returns the estimated heap of this override. */
    public long heapBytes() {
        long names = scope.<Long>map(
                InstanceKey::heapBytes, HeapSize::of, zone -> HeapSize.of(zone.namespace()) + HeapSize.of(zone.zone()));
        return 176 + names + HeapSize.of(reason) + HeapSize.of(owner);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(scope).add(status.number()).add(reason).add(owner).add(expiresAtMillis);
    }
}
