package io.serviceregistry.node.core.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The access control part of the replicated state: all grants, and whether they are enforced.
 *
 * @param closed true if access control is enforced
 * @param revision the revision of the last change to the policy, or 0 if it has never changed
 */
public record Access(boolean closed, long revision, TreePMap<String, Grant> grants) {
    public static final Access UNUSED = new Access(false, 0, TreePMap.empty());

    private static final Grant OF_OPERATORS =
            new Grant(Identity.OPERATOR, List.of(Rule.EVERYTHING), "", Grant.NEVER, "");

    /** Returns a policy with the same grants and with access control enforced. */
    public Access asClosed() {
        return closed ? this : new Access(true, revision, grants);
    }

    /** Returns a caller's permissions, or empty if the caller's token is invalid. An invalid token is never treated as anonymous. */
    public Optional<Rights> rightsOf(Identity caller) {
        List<Grant> found = new ArrayList<>(2);
        if (!caller.token().isEmpty()) {
            Grant grant = grants.get(caller.token());
            if (grant == null || !grant.isOf(caller.tokenHash())) {
                return Optional.empty();
            }
            found.add(grant);
        }
        if (caller.isOperator()) {
            found.add(OF_OPERATORS);
        }
        for (String name : caller.names()) {
            add(name, found);
            for (int i = 0; i < name.length(); i++) {
                if (name.charAt(i) == '/' || name.charAt(i) == ':') {
                    add(name.substring(0, i + 1) + Rule.ALL, found);
                }
            }
        }
        add(Identity.ANONYMOUS, found);
        return Optional.of(new Rights(!closed, found));
    }

    private void add(String who, List<Grant> found) {
        Grant grant = grants.get(who);
        if (grant != null) {
            found.add(grant);
        }
    }
}
