package io.serviceregistry.cli.apply;

import static io.serviceregistry.internal.AccessSyntax.matches;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts which calls the cluster will allow. Lists silently omit entries that the caller may not read, and a denied write would leave a
 * plan half applied, so commands check their permissions first.
 */
public record OwnPermissions(WhoAmIResponse identity) {

    /** Returns true if the caller has all verbs of a rule. */
    public boolean allows(Rule needed) {
        return needed.getVerbsList().stream()
                .allMatch(
                        verb -> allows(verb, needed.getNamespace(), pattern -> matches(pattern, needed.getService())));
    }

    /** Returns true if the caller has a verb on all names with a prefix. */
    public boolean allowsPrefix(Verb verb, String namespace, String prefix) {
        return allows(verb, namespace, pattern -> pattern.endsWith("*") && matches(pattern, prefix));
    }

    /** Returns true if the caller has a verb on at least one name of a namespace. */
    public boolean allowsAny(Verb verb, String namespace) {
        return allows(verb, namespace, pattern -> true);
    }

    boolean allowsAnywhere(Verb verb) {
        return allowsAny(verb, "*")
                || identity.getRulesList().stream()
                        .anyMatch(rule -> rule.getVerbsList().contains(verb));
    }

    public boolean isAdmin() {
        return allows(GrantResource.ADMIN);
    }

    /** Fails unless the caller may read a resource and, if {@code write} is true, write it. */
    public void require(ManagedResource resource, boolean write) {
        Rule all = resource.requiredPermissions();
        Rule needed = Rules.of(
                all.getVerbsList().stream()
                        .filter(verb -> write || (verb != Verb.VERB_REGISTER && verb != Verb.VERB_KV_WRITE))
                        .collect(Collectors.toSet()),
                all.getNamespace(),
                all.getService());
        if (!allows(needed)) {
            String caller = identity.getNamesList().isEmpty()
                    ? "a caller without --token-file"
                    : String.join(", ", identity.getNamesList());
            throw new CliException(
                    CliExitCode.REFUSED,
                    "PERMISSION_DENIED",
                    resource.id() + " needs the rule " + Rules.format(needed) + ", which " + caller
                            + " lacks; nothing was changed");
        }
    }

    /** Returns the permissions that the caller would have with other rules. */
    OwnPermissions withRules(List<Rule> rules) {
        return new OwnPermissions(
                identity.toBuilder().clearRules().addAllRules(rules).build());
    }

    /** Returns true if a resource is a grant that applies to the caller. */
    boolean isOwnGrant(ResourceId id) {
        return id.kind() == ResourceKind.GRANT
                && Stream.concat(identity.getNamesList().stream(), Stream.of("anonymous"))
                        .anyMatch(name -> matches(id.name(), name));
    }

    /** Returns true if a resource is a grant that gives the caller the admin permission. */
    boolean dependsOn(@Nullable ManagedResource resource) {
        return resource instanceof GrantResource stored
                && stored.grant().getRulesList().stream()
                        .anyMatch(rule -> rule.getVerbsList().contains(Verb.VERB_ADMIN))
                && isOwnGrant(stored.id());
    }

    private boolean allows(Verb verb, String namespace, Predicate<String> coversNames) {
        return (identity.getMode() == AccessMode.ACCESS_MODE_OPEN && verb != Verb.VERB_ADMIN)
                || identity.getNamesList().stream().anyMatch(name -> name.startsWith("operator:"))
                || identity.getRulesList().stream()
                        .anyMatch(rule -> rule.getVerbsList().contains(verb)
                                && matches(rule.getNamespace(), namespace)
                                && coversNames.test(rule.getService()));
    }
}
