package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.catalog.OverrideScope.InstanceScope;
import io.serviceregistry.node.core.catalog.OverrideScope.ServiceScope;
import io.serviceregistry.node.core.catalog.OverrideScope.ZoneScope;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A status that an operator sets for all current and future instances in a scope, such as for maintenance or draining. It can only make an
 * instance's status worse.
 *
 * @param expiresAtMillis the expiry in registry time, or {@link #NEVER}
 * @param exceptions the services that the override leaves alone, sorted
 * @param setBy the authenticated caller that set the override, or empty if none was recorded
 * @param vacantMillis if not 0, the override has no expiry while its scope has an instance, and otherwise expires after this time
 */
public record StatusOverride(
        OverrideScope scope,
        DeclaredInstanceStatus status,
        String reason,
        String owner,
        long expiresAtMillis,
        List<ServiceKey> exceptions,
        String setBy,
        long vacantMillis)
        implements Fingerprint.Part {
    public static final long NEVER = 0;

    /** Stands for the shares of a service, if they leave an instance no calls. It is in no table. */
    public static final StatusOverride NO_SHARE = new StatusOverride(
            InstanceGroup.first("", "", ""),
            DeclaredInstanceStatus.DRAINING,
            "its share of the calls is 0%",
            "",
            NEVER);

    public StatusOverride {
        exceptions = exceptions.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(exceptions));
    }

    public StatusOverride(
            OverrideScope scope, DeclaredInstanceStatus status, String reason, String owner, long expiresAtMillis) {
        this(scope, status, reason, owner, expiresAtMillis, List.of(), "");
    }

    public StatusOverride(
            OverrideScope scope,
            DeclaredInstanceStatus status,
            String reason,
            String owner,
            long expiresAtMillis,
            List<ServiceKey> exceptions,
            String setBy) {
        this(scope, status, reason, owner, expiresAtMillis, exceptions, setBy, 0);
    }

    public StatusOverride withSetBy(String author) {
        return new StatusOverride(scope, status, reason, owner, expiresAtMillis, exceptions, author, vacantMillis);
    }

    public StatusOverride withExpiry(long atMillis) {
        return new StatusOverride(scope, status, reason, owner, atMillis, exceptions, setBy, vacantMillis);
    }

    /**
     * Returns the expiry that the override must have at the given registry time. It differs from the stored one if the first instance
     * has entered the scope of an override with {@link #vacantMillis}, or the last has left it.
     */
    public long expiryAt(long nowMillis, Predicate<OverrideScope> hasInstances) {
        if (vacantMillis == 0) {
            return expiresAtMillis;
        }
        if (hasInstances.test(scope)) {
            return NEVER;
        }
        return expiresAtMillis == NEVER ? nowMillis + vacantMillis : expiresAtMillis;
    }

    /** Returns the override in effect for an instance, or null if there is none. */
    public static @Nullable StatusOverride effectiveFor(
            NavigableMap<OverrideScope, StatusOverride> all, Instance instance) {
        StatusOverride stored = storedFor(all, instance.spec());
        return instance.weighting().withoutShare()
                        && (stored == null || stored.status.effective().healthy())
                ? NO_SHARE
                : stored;
    }

    /** Returns the stored override that applies, or null if there is none. The worst status wins, and then the first scope. */
    public static @Nullable StatusOverride storedFor(
            NavigableMap<OverrideScope, StatusOverride> all, InstanceSpec spec) {
        if (all.isEmpty()) {
            return null;
        }
        ServiceKey service = spec.key().service();
        StatusOverride worst = worse(all.get(new InstanceScope(spec.key())), all.get(new ServiceScope(service)), spec);
        if (!spec.zone().isEmpty()) {
            worst = worse(worst, all.get(new ZoneScope(new ZoneKey(service.namespace(), spec.zone()))), spec);
        }
        if (all.lastKey() instanceof InstanceGroup) {
            worst = worse(worst, ofGroups(all, service.namespace(), service.service(), "", spec), spec);
            worst = worse(worst, ofGroups(all, service.namespace(), "", "", spec), spec);
            if (!InstanceGroup.isReserved(service.namespace())) {
                worst = worse(worst, ofGroups(all, InstanceGroup.ALL_NAMESPACES, "", "", spec), spec);
            }
        }
        return worst;
    }

    /** Searches the groups with these components. Without a host, it continues with the instance's hosts if any group names one. */
    private static @Nullable StatusOverride ofGroups(
            NavigableMap<OverrideScope, StatusOverride> all,
            String namespace,
            String service,
            String host,
            InstanceSpec spec) {
        StatusOverride worst = null;
        OverrideScope next = all.ceilingKey(InstanceGroup.first(namespace, service, host));
        while (next instanceof InstanceGroup group
                && group.namespace().equals(namespace)
                && group.service().equals(service)) {
            if (!group.host().equals(host)) {
                for (String own : host.isEmpty() ? EndpointAddresses.hostsOf(spec) : List.<String>of()) {
                    worst = own.isEmpty() ? worst : worse(worst, ofGroups(all, namespace, service, own, spec), spec);
                }
                break;
            }
            worst = group.matches(spec) ? worse(worst, all.get(group), spec) : worst;
            next = all.higherKey(group);
        }
        return worst;
    }

    private static @Nullable StatusOverride worse(
            @Nullable StatusOverride known, @Nullable StatusOverride other, InstanceSpec spec) {
        if (other == null || other.excepts(spec.key().service())) {
            return known;
        }
        if (known == null) {
            return other;
        }
        int order = other.status.effective().compareTo(known.status.effective());
        return order > 0 || (order == 0 && other.scope.compareTo(known.scope) < 0) ? other : known;
    }

    /** Returns the expiry of an override with the given lifetime, which may be {@link #NEVER}. */
    public static long expiryAfter(long nowMillis, long lifetimeMillis) {
        return lifetimeMillis == NEVER ? NEVER : nowMillis + lifetimeMillis;
    }

    public boolean excepts(ServiceKey service) {
        return Collections.binarySearch(exceptions, service) >= 0;
    }

    /** Returns true if the override expires at or before the given registry time. */
    public boolean isExpiredAt(long nowMillis) {
        return expiresAtMillis != NEVER && expiresAtMillis <= nowMillis;
    }

    /** Returns the estimated heap of this override. */
    public long heapBytes() {
        long names = scope.<Long>map(
                InstanceKey::heapBytes,
                HeapSize::of,
                zone -> HeapSize.of(zone.namespace()) + HeapSize.of(zone.zone()),
                InstanceGroup::heapBytes);
        long excepted = exceptions.stream()
                .mapToLong(service -> 32 + HeapSize.of(service))
                .sum();
        return 176 + names + excepted + HeapSize.of(reason) + HeapSize.of(owner) + HeapSize.of(setBy);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(scope).add(status.number()).add(reason).add(owner).add(expiresAtMillis);
        exceptions.forEach(fingerprint::add);
        if (!setBy.isEmpty()) {
            fingerprint.add(setBy);
        }
        if (vacantMillis != 0) {
            fingerprint.add(vacantMillis);
        }
    }
}
