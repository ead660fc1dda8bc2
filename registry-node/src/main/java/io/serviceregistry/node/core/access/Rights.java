package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.ServiceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * What one caller may do in one state.
 *
 * @param open true while the registry asks for no rights
 * @param grants those that hold for him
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

    /** True when a list or a watch may show this service. */
    public boolean show(ServiceKey service) {
        return open || allow(Need.of(Verb.DISCOVER, service));
    }

    /** The patterns of the services that he may see in a namespace. Where two are equal, a watch shows the same. */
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

    /** What is left in a closed registry that grants {@code anonymous} nothing. */
    public Rights own() {
        List<Grant> own = new ArrayList<>(grants);
        own.removeIf(grant -> grant.who().equals(Identity.ANONYMOUS));
        return new Rights(false, own);
    }
}
