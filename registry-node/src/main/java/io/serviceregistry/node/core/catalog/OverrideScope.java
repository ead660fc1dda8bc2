package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.function.Function;

/**
 * The target of a status override: an instance, a service or a zone, which need not be registered. Ordered from the narrowest kind to the
 * widest, then by name.
 */
public sealed interface OverrideScope extends Comparable<OverrideScope>, Fingerprint.Part {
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

    /** Applies the function for this kind of scope. Callers must supply all three, so no kind can be left unhandled. */
    default <R> R map(Function<InstanceKey, R> instance, Function<ServiceKey, R> service, Function<ZoneKey, R> zone) {
        if (this instanceof InstanceScope scope) {
            return instance.apply(scope.key());
        }
        return this instanceof ServiceScope scope ? service.apply(scope.key()) : zone.apply(((ZoneScope) this).key());
    }

    /** Returns true if the scope is a service or a zone. */
    default boolean isWide() {
        return !(this instanceof InstanceScope);
    }

    default String namespace() {
        return map(instance -> instance.service().namespace(), ServiceKey::namespace, ZoneKey::namespace);
    }

    /** Returns the permission to manage this scope's override. A zone needs it for its whole namespace, because any service may be in it. */
    default RequiredPermission requiredPermission() {
        return RequiredPermission.of(
                AccessVerb.OPERATE,
                map(
                        instance -> AccessScope.of(instance.service()),
                        AccessScope::of,
                        zone -> new AccessScope(zone.namespace(), AccessRule.ALL)));
    }

    /** Returns the sort rank of this kind of scope: 0 for an instance, 1 for a service, 2 for a zone. */
    default int rank() {
        return this instanceof InstanceScope ? 0 : this instanceof ServiceScope ? 1 : 2;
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
        return Integer.compare(rank(), other.rank());
    }
}
