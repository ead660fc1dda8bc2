package io.serviceregistry.cli.apply;

import static io.serviceregistry.internal.AccessSyntax.matches;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.Verb;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts which calls the cluster will allow. Lists silently omit entries that the caller may not read, and a denied write would leave a
 * plan half applied, so commands check their permissions first.
 */
public record OwnPermissions(Identity identity) {

    /** Returns true if the caller has all verbs of a rule. */
    public boolean allows(Rule needed) {
        return needed.verbs().stream()
                .allMatch(verb -> allows(verb, needed.namespace(), pattern -> matches(pattern, needed.service())));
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
                || identity.rules().stream().anyMatch(rule -> rule.verbs().contains(verb));
    }

    public boolean isAdmin() {
        return allows(GrantResource.ADMIN);
    }

    /** Fails unless the caller may read a resource and, if {@code write} is true, write it. */
    public void require(ManagedResource resource, boolean write) {
        Rule all = resource.requiredPermissions();
        Rule needed = new Rule(
                all.verbs().stream()
                        .filter(verb -> write || (verb != Verb.REGISTER && verb != Verb.KV_WRITE))
                        .collect(Collectors.toSet()),
                all.namespace(),
                all.service());
        if (!allows(needed)) {
            String caller =
                    identity.names().isEmpty() ? "a caller without --token-file" : String.join(", ", identity.names());
            throw new CliException(
                    CliExitCode.REFUSED,
                    "PERMISSION_DENIED",
                    resource.id() + " needs the rule " + needed + ", which " + caller + " lacks; nothing was changed");
        }
    }

    /** Returns the permissions that the caller would have with other rules. */
    OwnPermissions withRules(List<Rule> rules) {
        return new OwnPermissions(new Identity(identity.header(), identity.names(), rules, identity.mode()));
    }

    /** Returns true if a resource is a grant that applies to the caller. */
    boolean isOwnGrant(ResourceId id) {
        return id.kind() == ResourceKind.GRANT
                && Stream.concat(identity.names().stream(), Stream.of("anonymous"))
                        .anyMatch(name -> matches(id.name(), name));
    }

    /** Returns true if a resource is a grant that gives the caller the admin permission. */
    boolean dependsOn(@Nullable ManagedResource resource) {
        return resource instanceof GrantResource stored
                && stored.grant().rules().stream().anyMatch(rule -> rule.verbs().contains(Verb.ADMIN))
                && isOwnGrant(stored.id());
    }

    private boolean allows(Verb verb, String namespace, Predicate<String> coversNames) {
        return (identity.mode() == AccessMode.OPEN && verb != Verb.ADMIN)
                || identity.names().stream().anyMatch(name -> name.startsWith("operator:"))
                || identity.rules().stream()
                        .anyMatch(rule -> rule.verbs().contains(verb)
                                && matches(rule.namespace(), namespace)
                                && coversNames.test(rule.service()));
    }
}
