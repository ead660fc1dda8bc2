package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;

/** What a call is about: each part is a name, all names, or whichever the caller has a right to. */
public record Scope(String namespace, String service) {
    /** For lists, which leave out the rest. No name has this character. */
    static final String SOME = "?";

    public static final Scope EVERYTHING = new Scope(Rule.ALL, Rule.ALL);
    public static final Scope SOMETHING = new Scope(SOME, SOME);

    public static Scope of(ServiceKey service) {
        return new Scope(service.namespace(), service.service());
    }

    /** Any service may have an instance in a zone. */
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
