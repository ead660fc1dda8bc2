package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The access control part of the replicated state: all grants, and whether they are enforced.
 *
 * @param enforced true if access control is enforced
 * @param revision the revision of the last change to the policy, or 0 if it has never changed
 */
public record AccessPolicy(boolean enforced, long revision, TreePMap<String, Grant> grants) {
    public static final AccessPolicy INITIAL = new AccessPolicy(false, 0, TreePMap.empty());

    private static final Grant OPERATOR_GRANT = new Grant(
            CallerIdentity.OPERATOR_PREFIX,
            List.of(AccessRule.EVERYTHING, AccessRule.ALL_LOCKS_AND_KEYS),
            "",
            Grant.NEVER,
            "");

    /** Returns a policy with the same grants and with access control enforced. */
    public AccessPolicy asEnforced() {
        return enforced ? this : new AccessPolicy(true, revision, grants);
    }

    /** Returns a caller's permissions, or empty if the caller's token is invalid. An invalid token is never treated as anonymous. */
    public Optional<Permissions> permissionsOf(CallerIdentity caller) {
        List<Grant> found = new ArrayList<>(2);
        if (!caller.token().isEmpty()) {
            Grant grant = grants.get(caller.token());
            if (grant == null || !grant.matchesTokenHash(caller.tokenHash())) {
                return Optional.empty();
            }
            found.add(grant);
        }
        if (caller.isOperator()) {
            found.add(OPERATOR_GRANT);
        }
        for (String name : caller.names()) {
            addMatching(name, found);
        }
        add(CallerIdentity.ANONYMOUS, found);
        return Optional.of(new Permissions(!enforced, found));
    }

    /** Returns the names that match a grant which no earlier name matches. Those whose grants meet one of the needs come first. */
    public List<String> namesWithGrants(List<String> names, List<RequiredPermission> needs) {
        List<Grant> found = new ArrayList<>();
        List<String> needed = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String name : names) {
            int before = found.size();
            addMatching(name, found);
            if (found.size() > before) {
                Permissions added = new Permissions(false, found.subList(before, found.size()));
                (needs.stream().anyMatch(added::allows) ? needed : others).add(name);
            }
        }
        needed.addAll(others);
        return needed;
    }

    private void addMatching(String name, List<Grant> found) {
        add(name, found);
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) == '/' || name.charAt(i) == ':') {
                add(name.substring(0, i + 1) + AccessRule.ALL, found);
            }
        }
    }

    /** Adds a grant only once, although a wildcard may match hundreds of groups. */
    private void add(String principal, List<Grant> found) {
        Grant grant = grants.get(principal);
        if (grant != null && !found.contains(grant)) {
            found.add(grant);
        }
    }
}
