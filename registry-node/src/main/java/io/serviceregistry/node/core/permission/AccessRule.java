package io.serviceregistry.node.core.permission;

import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;
import java.util.stream.Collectors;

/** An access rule that allows verbs on services, locks or keys. Namespace and service are each an exact name, or a prefix followed by {@code *}. */
public record AccessRule(List<AccessVerb> verbs, String namespace, String service) implements Fingerprint.Part {
    /** The wildcard that matches all names. */
    public static final String ALL = "*";

    /** The reserved namespace of the rules that name Consul nodes. The state machine never authorizes a node. */
    public static final String NODES = "_node";

    /** The reserved namespace of the rules that allow the use of the Consul bridge's token. No wildcard covers it. */
    public static final String CONSUL_BRIDGE = "consul-bridge";

    /** Allows every operation on the catalog and the cluster. */
    public static final AccessRule EVERYTHING = new AccessRule(
            List.of(AccessVerb.DISCOVER, AccessVerb.REGISTER, AccessVerb.OPERATE, AccessVerb.ADMIN), ALL, ALL);

    public static final AccessRule ALL_LOCKS_AND_KEYS =
            new AccessRule(List.of(AccessVerb.LOCK, AccessVerb.KV_READ, AccessVerb.KV_WRITE), ALL, ALL);

    public AccessRule {
        verbs = verbs.stream().distinct().sorted().toList();
    }

    /** Returns the feature level from which a grant may contain this rule. */
    public int requiredLevel() {
        return verbs.contains(AccessVerb.ADMIN) && !namespace.equals(ALL)
                ? FeatureLevel.DELEGATED_ADMIN
                : verbs.stream().mapToInt(AccessVerb::requiredLevel).max().orElse(FeatureLevel.ACCESS_CONTROL);
    }

    public boolean allows(AccessVerb verb, AccessScope scope) {
        return verbs.contains(verb)
                && (scope.node()
                        ? coversNode(scope)
                        : matches(namespace, scope.namespace()) && matches(service, scope.service()));
    }

    /**
     * The prefix of a team's services says nothing about hosts, which also run the services of other teams. A rule for services therefore
     * covers a node only by its exact name, or if it covers all services that the node can affect.
     */
    private boolean coversNode(AccessScope scope) {
        if (namespace.equals(NODES)) {
            return matches(service, scope.service());
        }
        return matches(namespace, scope.namespace())
                && (!scope.isOneNode() || service.equals(ALL) || service.equals(scope.service()));
    }

    /** Returns true if the pattern matches the name. Real names never contain {@code *}, so only {@link #ALL} matches {@link #ALL}. */
    private static boolean matches(String pattern, String name) {
        return name.equals(AccessScope.ANY_PERMITTED) || AccessSyntax.matches(pattern, name);
    }

    @Override
    public String toString() {
        return verbs.stream().map(AccessVerb::name).collect(Collectors.joining(",")) + ':' + namespace + '/' + service;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(verbs.size());
        verbs.forEach(verb -> fingerprint.add(verb.number()));
        fingerprint.add(namespace).add(service);
    }
}
