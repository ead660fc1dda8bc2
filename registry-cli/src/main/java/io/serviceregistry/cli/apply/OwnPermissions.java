package io.serviceregistry.cli.apply;

import static io.serviceregistry.internal.AccessSyntax.matches;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.Verb;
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

    /** Skips the deletion of the caller's own admin grant, after which the caller could not undo the change. */
    public PlannedChange preventLockout(PlannedChange change) {
        ManagedResource grant = change.current();
        return grant != null && change.action() == PlannedChange.Action.DELETE && dependsOn(grant)
                ? new PlannedChange(
                        PlannedChange.Action.SKIP,
                        grant,
                        grant,
                        "it makes the caller an admin: prune it with another token")
                : change;
    }

    /** Returns true if a resource is a grant that gives the caller the admin permission. */
    boolean dependsOn(@Nullable ManagedResource resource) {
        return resource instanceof GrantResource stored
                && stored.grant().rules().stream().anyMatch(rule -> rule.verbs().contains(Verb.ADMIN))
                && Stream.concat(identity.names().stream(), Stream.of("anonymous"))
                        .anyMatch(name -> matches(stored.grant().who(), name));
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
