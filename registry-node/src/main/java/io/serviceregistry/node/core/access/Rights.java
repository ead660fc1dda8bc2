package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.ServiceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * The permissions of one caller at one revision of the state.
 *
 * @param open true if access control is not enforced
 * @param grants the grants that apply to the caller
 */
public record Rights(boolean open, List<Grant> grants) {
    public static final Rights NONE = new Rights(false, List.of());

    public boolean allow(Need need) {
        Verb verb = need.verb();
        if (open && !need.whileOpen()) {
            return true;
        }
        if (verb == null) {
            return !grants.isEmpty();
        }
        for (Grant grant : grants) {
            for (Rule rule : grant.rules()) {
                if (rule.allows(verb, need.scope())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns true if listings and watches may show the service to this caller. */
    public boolean show(ServiceKey service) {
        return open || allow(Need.of(Verb.DISCOVER, service));
    }

    /**
     * Returns the name patterns of the services that the caller may discover in a namespace. If two results are equal, a watch shows the
     * same services under both.
     */
    public List<String> shownIn(String namespace) {
        if (allow(Need.of(Verb.DISCOVER, new Scope(namespace, Rule.ALL)))) {
            return List.of(Rule.ALL);
        }
        return rules().stream()
                .filter(rule -> rule.allows(Verb.DISCOVER, Scope.somethingIn(namespace)))
                .map(Rule::service)
                .distinct()
                .sorted()
                .toList();
    }

    public List<Rule> rules() {
        return grants.stream().flatMap(grant -> grant.rules().stream()).toList();
    }

    /** Returns the permissions that would remain if access control were enforced and {@code anonymous} had no grant. */
    public Rights own() {
        List<Grant> own = new ArrayList<>(grants);
        own.removeIf(grant -> grant.who().equals(Identity.ANONYMOUS));
        return new Rights(false, own);
    }
}
