package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.Optional;
import java.util.function.Function;

/**
 * The target of a status override: an instance, a service, a zone or another group, which need not be registered. Ordered by these kinds,
 * and then by name.
 */
public sealed interface OverrideScope extends Comparable<OverrideScope>, Fingerprint.Part
        permits OverrideScope.InstanceScope, OverrideScope.ServiceScope, OverrideScope.ZoneScope, InstanceGroup {
    /** The scope of a single instance. */
    record InstanceScope(InstanceKey key) implements OverrideScope {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(key); // no kind marker, so that digests from before the other scopes stay the same
        }

        @Override
        public String toString() {
            return "instance " + key;
        }
    }

    /** The scope of all instances of a service. */
    record ServiceScope(ServiceKey key) implements OverrideScope {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(-rank()).add(key); // negative, unlike the name length that starts an instance key
        }

        @Override
        public String toString() {
            return "service " + key;
        }
    }

    /** The scope of all instances of a namespace that are registered in a zone. */
    record ZoneScope(ZoneKey key) implements OverrideScope {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(-rank()).add(key); // negative, unlike the name length that starts an instance key
        }

        @Override
        public String toString() {
            return "zone " + key;
        }
    }

    static OverrideScope of(InstanceKey key) {
        return new InstanceScope(key);
    }

    static OverrideScope of(ServiceKey key) {
        return new ServiceScope(key);
    }

    static OverrideScope of(ZoneKey key) {
        return new ZoneScope(key);
    }

    /** Applies the function for this kind of scope. Callers must supply all four, so no kind can be left unhandled. */
    default <R> R map(
            Function<InstanceKey, R> instance,
            Function<ServiceKey, R> service,
            Function<ZoneKey, R> zone,
            Function<InstanceGroup, R> group) {
        if (this instanceof InstanceGroup scope) {
            return group.apply(scope);
        }
        if (this instanceof InstanceScope scope) {
            return instance.apply(scope.key());
        }
        return this instanceof ServiceScope scope ? service.apply(scope.key()) : zone.apply(((ZoneScope) this).key());
    }

    /** Returns true unless the scope is a single instance. */
    default boolean isWide() {
        return !(this instanceof InstanceScope);
    }

    default String namespace() {
        return map(
                instance -> instance.service().namespace(),
                ServiceKey::namespace,
                ZoneKey::namespace,
                InstanceGroup::namespace);
    }

    /** Returns the one service that contains the scope, or empty if it spans services. */
    default Optional<ServiceKey> findService() {
        return map(
                instance -> Optional.of(instance.service()),
                Optional::of,
                zone -> Optional.empty(),
                group -> group.service().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new ServiceKey(group.namespace(), group.service())));
    }

    /** Returns the one host that contains the scope, or empty if it names none. */
    default Optional<String> findHost() {
        return this instanceof InstanceGroup group && !group.host().isEmpty()
                ? Optional.of(group.host())
                : Optional.empty();
    }

    /** Returns true if the service may have instances in this scope. */
    default boolean coversService(ServiceKey key) {
        return findService().map(key::equals).orElseGet(() -> coversNamespace(key.namespace()));
    }

    default boolean coversNamespace(String name) {
        return namespace().equals(name)
                || (this instanceof InstanceGroup
                        && namespace().equals(InstanceGroup.ALL_NAMESPACES)
                        && !InstanceGroup.isReserved(name));
    }

    /** Returns true if the instance is in this scope, provided that its service is. */
    default boolean selects(InstanceSpec spec) {
        return map(
                instance -> instance.equals(spec.key()),
                service -> true,
                zone -> zone.zone().equals(spec.zone()),
                group -> group.matches(spec));
    }

    default int requiredLevel() {
        if (this instanceof InstanceGroup) {
            return FeatureLevel.TRAFFIC_CONTROL;
        }
        return isWide() ? FeatureLevel.WIDE_OVERRIDES : FeatureLevel.FIRST;
    }

    /** Returns the permission to manage this scope's override. A scope that spans services needs it for all that may be in it. */
    default RequiredPermission requiredPermission() {
        return RequiredPermission.of(
                AccessVerb.OPERATE,
                findService().map(AccessScope::of).orElseGet(() -> new AccessScope(namespace(), AccessRule.ALL)));
    }

    /** Returns the sort rank of this kind of scope: 0 for an instance, 1 for a service, 2 for a zone, 3 for a group. */
    default int rank() {
        return this instanceof InstanceScope ? 0 : this instanceof ServiceScope ? 1 : this instanceof ZoneScope ? 2 : 3;
    }

    @Override
    default int compareTo(OverrideScope other) {
        if (this instanceof InstanceScope mine && other instanceof InstanceScope theirs) {
            return mine.key().compareTo(theirs.key());
        }
        if (this instanceof ServiceScope mine && other instanceof ServiceScope theirs) {
            return mine.key().compareTo(theirs.key());
        }
        if (this instanceof ZoneScope mine && other instanceof ZoneScope theirs) {
            return mine.key().compareTo(theirs.key());
        }
        if (this instanceof InstanceGroup mine && other instanceof InstanceGroup theirs) {
            return InstanceGroup.ORDER.compare(mine, theirs);
        }
        return Integer.compare(rank(), other.rank());
    }
}
