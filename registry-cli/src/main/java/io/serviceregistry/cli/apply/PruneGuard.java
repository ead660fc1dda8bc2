package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.proto.v1.Grant;
import java.util.Set;

/** Replaces the deletions that need an explicit option. */
public final class PruneGuard {

    private PruneGuard() {}

    /** Skips the deletion of a key outside the given namespaces. */
    public static PlannedChange keepKeyOutside(Set<String> namespaces, PlannedChange change) {
        String namespace = change.id().namespace();
        return change.action() == Action.DELETE
                        && change.id().kind() == ResourceKind.KEY
                        && !namespaces.contains(namespace)
                ? change.as(
                        Action.SKIP,
                        "its namespace is no longer in the files: --prune-namespace " + namespace + " deletes it")
                : change;
    }

    /** Updates the ownership mark of a token whose entry has lost its hash, because {@link #keepTokenSecret} relies on that mark. */
    static PlannedChange recordRemovedHash(PlannedChange change) {
        return change.action() == Action.UNCHANGED
                        && change.resource() instanceof GrantResource desired
                        && change.current() instanceof GrantResource stored
                        && desired.isTokenAppliedWithoutHash()
                        && !stored.isTokenAppliedWithoutHash()
                ? change.as(Action.UPDATE, "its entry no longer has a token-hash")
                : change;
    }

    /**
     * Removes the rules of a token instead of deleting it, if its entry had no hash. The token loses its access as the files demand, but
     * the cluster keeps the only copy of the hash, so restoring the entry undoes the change.
     */
    public static PlannedChange keepTokenSecret(PlannedChange change) {
        if (change.action() != Action.DELETE
                || !(change.current() instanceof GrantResource stored)
                || !stored.isTokenAppliedWithoutHash()) {
            return change;
        }
        Grant grant = stored.grant();
        String reason = "no file could recreate this token, so it stays without rules: --prune-tokens deletes it";
        return grant.getRulesList().isEmpty()
                ? change.as(Action.SKIP, reason)
                : new PlannedChange(
                        Action.UPDATE,
                        new GrantResource(
                                grant.toBuilder()
                                        .clearRules()
                                        .clearExpiresAtMillis()
                                        .build(),
                                ""),
                        stored,
                        reason);
    }
}
