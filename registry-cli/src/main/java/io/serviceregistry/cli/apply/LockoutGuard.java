package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Stops the changes of the caller's own grants after which it could not repeat or revert a plan. */
public final class LockoutGuard {

    private LockoutGuard() {}

    /** Returns the plan with such deletions skipped, and such updates turned into conflicts. */
    public static List<PlannedChange> protect(LiveResourceReader live, List<PlannedChange> plan) {
        OwnPermissions caller = live.permissions();
        if (plan.stream().noneMatch(change -> changesOwnGrant(caller, change))) {
            return plan;
        }
        List<PlannedChange> kept = plan.stream()
                .map(change -> deletesOwnTokenOrAdmin(caller, change) ? skip(change) : change)
                .toList();
        OwnPermissions afterwards = caller.withRules(rulesAfter(live, kept));
        List<Rule> lost =
                neededRules(plan).filter(rule -> !afterwards.allows(rule)).toList();
        return kept.stream().map(change -> keepRules(caller, change, lost)).toList();
    }

    private static boolean changesOwnGrant(OwnPermissions caller, PlannedChange change) {
        return change.action().isWrite() && caller.isOwnGrant(change.id());
    }

    /** A deleted token is rejected, whatever other grants its caller has. */
    private static boolean deletesOwnTokenOrAdmin(OwnPermissions caller, PlannedChange change) {
        return change.action() == Action.DELETE
                && caller.isOwnGrant(change.id())
                && (change.id().name().startsWith("token:") || caller.dependsOn(change.current()));
    }

    /** Returns the caller's rules after the plan, except those of grants that expire. */
    private static List<Rule> rulesAfter(LiveResourceReader live, List<PlannedChange> plan) {
        Map<ResourceId, ManagedResource> resources = new HashMap<>();
        live.grants().forEach(grant -> resources.put(grant.id(), grant));
        for (PlannedChange change : plan) {
            if (change.action() == Action.DELETE) {
                resources.remove(change.id());
            } else if (change.action().isWrite()) {
                resources.put(change.id(), change.resource());
            }
        }
        return resources.values().stream()
                .filter(resource -> live.permissions().isOwnGrant(resource.id())
                        && resource.findExclusion().isEmpty())
                .flatMap(grant -> ((GrantResource) grant).grant().getRulesList().stream())
                .toList();
    }

    /** Returns one rule for each verb, because the verbs may come from different grants. */
    private static Stream<Rule> neededRules(List<PlannedChange> plan) {
        Stream<Rule> ofResources = plan.stream()
                .filter(change -> change.action() != Action.DELETE && change.action() != Action.SKIP)
                .map(change -> change.resource().requiredPermissions());
        return Stream.concat(Stream.of(GrantResource.ADMIN), ofResources)
                .flatMap(rule -> rule.getVerbsList().stream()
                        .sorted()
                        .map(verb -> Rules.of(Set.of(verb), rule.getNamespace(), rule.getService())));
    }

    private static PlannedChange keepRules(OwnPermissions caller, PlannedChange change, List<Rule> lost) {
        if (!changesOwnGrant(caller, change) || !(change.current() instanceof GrantResource stored)) {
            return change;
        }
        return lost.stream()
                .filter(caller.withRules(stored.grant().getRulesList())::allows)
                .findFirst()
                .map(rule -> change.action() == Action.DELETE
                        ? skip(change)
                        : change.as(
                                Action.CONFLICT,
                                "the caller would lose " + Rules.format(rule)
                                        + ": use another token, or add --allow-lockout"))
                .orElse(change);
    }

    private static PlannedChange skip(PlannedChange deletion) {
        return deletion.as(
                Action.SKIP, "the caller's access depends on it: prune it with another token, or add --allow-lockout");
    }
}
