package io.serviceregistry.node.core.permission;

import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The permission that a request requires.
 *
 * @param verb the required verb, or null if any grant is sufficient
 * @param alwaysEnforced true if the permission is required even when access control is not enforced
 * @param alternatives the combinations of verbs that can each replace {@code verb}
 */
public record RequiredPermission(
        @Nullable AccessVerb verb, AccessScope scope, boolean alwaysEnforced, List<List<AccessVerb>> alternatives) {
    public static final RequiredPermission ANY_GRANT =
            new RequiredPermission(null, AccessScope.ANY_SERVICE, false, List.of());

    /** The permission to call the renewal API. The verb LOCK satisfies it too, because a session is a lease. */
    public static final RequiredPermission RENEW_ANY = of(AccessVerb.REGISTER, AccessScope.ANY_SERVICE);

    /**
     * The permission to read and change all grants. It is always enforced; otherwise any caller could create a token for later use, or lock out
     * all other callers.
     */
    public static final RequiredPermission MANAGE_GRANTS =
            new RequiredPermission(AccessVerb.ADMIN, AccessScope.EVERYTHING, true, List.of());

    /** The permission to call the API for grants, which ADMIN on any namespace satisfies. {@code GrantAuthority} decides about each grant. */
    public static final RequiredPermission MANAGE_ANY_GRANT = new RequiredPermission(
            AccessVerb.ADMIN, new AccessScope(AccessScope.ANY_PERMITTED, AccessRule.ALL), true, List.of());

    public static final RequiredPermission BACK_UP = new RequiredPermission(
            AccessVerb.BACKUP, AccessScope.EVERYTHING, false, List.of(List.of(AccessVerb.ADMIN)));

    public static RequiredPermission of(AccessVerb verb, AccessScope scope) {
        return new RequiredPermission(verb, scope, false, List.of());
    }

    public static RequiredPermission of(AccessVerb verb, ServiceKey service) {
        return of(verb, AccessScope.of(service));
    }

    /** Returns the permission to read the history and the consumers of a service. Its operators and the team that runs it need no INSPECT. */
    public static RequiredPermission toReadHistory(ServiceKey service) {
        return toReadHistory(AccessScope.of(service));
    }

    public static RequiredPermission toReadHistory(AccessScope scope) {
        return new RequiredPermission(
                AccessVerb.OPERATE,
                scope,
                false,
                List.of(List.of(AccessVerb.INSPECT), List.of(AccessVerb.REGISTER, AccessVerb.DISCOVER)));
    }

    /** Returns the permission to see the losses and the self-preservation of a service, which its consumers and operators have. */
    public static RequiredPermission toSeeIncidents(AccessScope scope) {
        return new RequiredPermission(AccessVerb.DISCOVER, scope, false, List.of(List.of(AccessVerb.OPERATE)));
    }

    public static RequiredPermission onName(AccessVerb verb, QualifiedName name) {
        return of(verb, AccessScope.ofName(name));
    }

    /** Returns the rule that grants this permission, as {@code registryctl} accepts it. Requires a verb and a scope with a name. */
    public String asRule() {
        return String.valueOf(verb).toLowerCase(Locale.ROOT).replace('_', '-') + ':' + scope;
    }

    @Override
    public String toString() {
        if (equals(MANAGE_ANY_GRANT)) {
            return MANAGE_GRANTS.toString();
        }
        if (verb != null && verb.appliesToLocksOrKeys()) {
            if (scope.equals(AccessScope.ANY_SERVICE)) {
                return verb + " on any name";
            }
            return verb + " on "
                    + (scope.service().equals(AccessScope.ANY_PERMITTED) ? "any name in " + scope.namespace() : scope);
        }
        StringJoiner otherVerbs = new StringJoiner(", or ", " (or ", ")").setEmptyValue("");
        alternatives.forEach(verbs -> otherVerbs.add(
                String.join(" and ", verbs.stream().map(AccessVerb::name).toList())));
        return verb == null ? "a grant" : verb + " on " + scope + otherVerbs;
    }
}
