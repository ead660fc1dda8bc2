package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.ArrayList;
import java.util.List;

/**
 * The permissions of one caller at one revision of the state.
 *
 * @param unenforced true if access control is not enforced
 * @param grants the grants that apply to the caller
 */
public record Permissions(boolean unenforced, List<Grant> grants) {
    public static final Permissions NONE = new Permissions(false, List.of());

    public boolean allows(RequiredPermission required) {
        AccessVerb verb = required.verb();
        if (unenforced && !required.alwaysEnforced()) {
            return true;
        }
        if (verb == null) {
            return !grants.isEmpty();
        }
        for (Grant grant : grants) {
            for (AccessRule rule : grant.rules()) {
                if (rule.allows(verb, required.scope())
                        || (rule.verbs().contains(AccessVerb.LOCK) && required.equals(RequiredPermission.RENEW_ANY))) {
                    return true;
                }
            }
        }
        for (List<AccessVerb> verbs : required.alternatives()) {
            if (verbs.stream()
                    .allMatch(other -> rules().stream().anyMatch(rule -> rule.allows(other, required.scope())))) {
                return true;
            }
        }
        return false;
    }

    public boolean allowsAll(List<RequiredPermission> required) {
        return required.isEmpty() || required.stream().allMatch(this::allows);
    }

    /** Returns true if this caller may see the losses and the self-preservation of the service. */
    public boolean canSeeIncidents(ServiceKey service) {
        return unenforced || allows(RequiredPermission.toSeeIncidents(AccessScope.of(service)));
    }

    /** Returns true if listings and watches may show the service to this caller. */
    public boolean canDiscover(ServiceKey service) {
        return unenforced || allows(RequiredPermission.of(AccessVerb.DISCOVER, service));
    }

    /**
     * Returns the name patterns of the services that the caller may discover in a namespace, or in all. If two results are equal, a
     * watch shows the same services under both.
     */
    public List<String> visiblePatterns(String namespace) {
        if (!namespace.equals(AccessRule.ALL)
                || allows(RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.EVERYTHING))) {
            return patterns(AccessVerb.DISCOVER, namespace);
        }
        return rules().stream()
                .filter(rule -> rule.allows(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE))
                .map(rule -> rule.namespace() + '/' + rule.service())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the name patterns of the Consul nodes that the caller may discover in addition to those of {@link #visiblePatterns}. */
    public List<String> visibleNodePatterns() {
        return rules().stream()
                .filter(rule -> rule.namespace().equals(AccessRule.NODES)
                        && rule.verbs().contains(AccessVerb.DISCOVER))
                .map(AccessRule::service)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the sorted patterns of the names in a namespace on which the caller is allowed a verb. */
    public List<String> patterns(AccessVerb verb, String namespace) {
        if (allows(RequiredPermission.of(verb, new AccessScope(namespace, AccessRule.ALL)))) {
            return List.of(AccessRule.ALL);
        }
        return rules().stream()
                .filter(rule -> rule.allows(verb, AccessScope.anyServiceIn(namespace)))
                .map(AccessRule::service)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns true if both allow the same, although their grants may differ in other fields, such as the last use. */
    public boolean allowsSameAs(Permissions other) {
        return equals(other) || (unenforced == other.unenforced && rules().equals(other.rules()));
    }

    public List<AccessRule> rules() {
        return grants.stream().flatMap(grant -> grant.rules().stream()).toList();
    }

    /** Returns the permissions that would remain if access control were enforced and {@code anonymous} had no grant. */
    public Permissions withoutAnonymous() {
        List<Grant> withoutAnonymous = new ArrayList<>(grants);
        withoutAnonymous.removeIf(grant -> grant.principal().equals(CallerIdentity.ANONYMOUS));
        return new Permissions(false, withoutAnonymous);
    }

    /** Returns true if the caller may see how much a service stores, or a whole namespace if the service is {@link AccessRule#ALL}. */
    public boolean canSeeUsage(ServiceKey service) {
        return canSeeIncidents(service) || allows(RequiredPermission.of(AccessVerb.REGISTER, service));
    }

    public boolean canSeeUsage(String namespace) {
        return canSeeUsage(new ServiceKey(namespace, AccessRule.ALL));
    }
}
