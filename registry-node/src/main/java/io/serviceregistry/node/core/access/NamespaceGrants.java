package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.List;

/** Decides what the deletion of a namespace does to a grant. Apply uses this class, so a change needs a feature level. */
public record NamespaceGrants(String namespace) {
    private static final List<AccessVerb> DISCOVER_ONLY = List.of(AccessVerb.DISCOVER);

    /** Returns true if a rule names exactly this namespace. Such a rule never makes its holder an administrator of the cluster. */
    public boolean owns(AccessRule rule) {
        return NodeNamespace.belongsTo(rule.namespace(), namespace);
    }

    /** Returns true if a grant loses a rule, or is revoked. */
    public boolean changes(Grant grant) {
        return grant.rules().stream().anyMatch(this::owns) || revokes(grant);
    }

    /**
     * Returns true if all rules of a grant name the namespace. The tokens of the team go too if they only discover elsewhere, which is all
     * that their lead can pass on. Otherwise a team that has left would keep its view of the others.
     */
    public boolean revokes(Grant grant) {
        List<AccessRule> rules = grant.rules();
        return isTokenOfTeam(grant)
                ? rules.stream().allMatch(rule -> owns(rule) || rule.verbs().equals(DISCOVER_ONLY))
                : !rules.isEmpty() && rules.stream().allMatch(this::owns);
    }

    /** Returns true for a token that is named after the namespace, or that administers it. */
    private boolean isTokenOfTeam(Grant grant) {
        return GrantAuthority.findNamespace(grant.principal())
                        .filter(namespace::equals)
                        .isPresent()
                || (grant.principal().startsWith(CallerIdentity.TOKEN_PREFIX)
                        && grant.rules().stream()
                                .anyMatch(rule -> owns(rule) && rule.verbs().contains(AccessVerb.ADMIN)));
    }
}
