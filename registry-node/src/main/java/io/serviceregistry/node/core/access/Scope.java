package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;

/** The services that a request accesses. Namespace and service are each one name, all names, or any name that the caller may access. */
public record Scope(String namespace, String service) {
    /** Placeholder that every rule matches, used by listings, which filter their results by permission. Real names never contain it. */
    static final String SOME = "?";

    public static final Scope EVERYTHING = new Scope(Rule.ALL, Rule.ALL);
    public static final Scope SOMETHING = new Scope(SOME, SOME);

    public static Scope of(ServiceKey service) {
        return new Scope(service.namespace(), service.service());
    }

    /** Returns the access scope of a status override. A zone maps to its whole namespace, because any service may have instances in it. */
    public static Scope of(OverrideScope scope) {
        return scope.map(instance -> of(instance.service()), Scope::of, zone -> new Scope(zone.namespace(), Rule.ALL));
    }

    public static Scope somethingIn(String namespace) {
        return new Scope(namespace, SOME);
    }

    @Override
    public String toString() {
        if (!service.equals(SOME)) {
            return namespace + '/' + service;
        }
        return namespace.equals(SOME) ? "any service" : "any service of " + namespace;
    }
}
