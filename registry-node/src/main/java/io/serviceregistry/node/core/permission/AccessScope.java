package io.serviceregistry.node.core.permission;

import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;

/**
 * The services, Consul nodes, locks or keys that a request accesses. Namespace and service are each one name, all names, or any name that
 * the caller may access.
 *
 * @param node true if {@code service} names a Consul node of the namespace
 */
public record AccessScope(String namespace, String service, boolean node) {
    /** Placeholder that every rule matches, used by listings, which filter their results by permission. Real names never contain it. */
    static final String ANY_PERMITTED = "\0";

    public static final AccessScope EVERYTHING = new AccessScope(AccessRule.ALL, AccessRule.ALL);
    public static final AccessScope ANY_SERVICE = new AccessScope(ANY_PERMITTED, ANY_PERMITTED);
    public static final AccessScope ANY_SERVICE_OR_NODE = anyServiceOrNodeIn(ANY_PERMITTED);

    public AccessScope(String namespace, String service) {
        this(namespace, service, false);
    }

    public static AccessScope of(ServiceKey service) {
        return new AccessScope(service.namespace(), service.service());
    }

    public static AccessScope ofName(QualifiedName name) {
        return new AccessScope(name.namespace(), name.name());
    }

    /** Returns the scope of all names with a prefix. Only a rule whose wildcard covers the whole prefix matches it. */
    public static AccessScope ofPrefix(QualifiedName prefix) {
        return new AccessScope(prefix.namespace(), prefix.name() + AccessRule.ALL);
    }

    public static AccessScope anyServiceIn(String namespace) {
        return new AccessScope(namespace, ANY_PERMITTED);
    }

    /** Returns the scope of a list of one namespace, or of all if it is {@link AccessRule#ALL}. */
    public static AccessScope ofList(String namespace) {
        return namespace.equals(AccessRule.ALL) ? ANY_SERVICE : anyServiceIn(namespace);
    }

    /** Returns a scope that every rule for the namespace matches, and every rule for Consul nodes. */
    public static AccessScope anyServiceOrNodeIn(String namespace) {
        return new AccessScope(namespace, ANY_PERMITTED, true);
    }

    /** Returns true if this is the scope of one Consul node. */
    public boolean isOneNode() {
        return node && !service.equals(ANY_PERMITTED);
    }

    @Override
    public String toString() {
        if (!service.equals(ANY_PERMITTED)) {
            return (node ? AccessRule.NODES : namespace) + '/' + service;
        }
        return namespace.equals(ANY_PERMITTED) ? "any service" : "any service of " + namespace;
    }
}
