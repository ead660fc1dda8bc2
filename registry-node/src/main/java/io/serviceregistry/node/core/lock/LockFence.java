package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * The conditions that a restored cluster waits for before it grants locks. A lock may still have a holder that the old cluster chose, or
 * one in a cluster to which its namespace moved after the backup.
 *
 * @param restoring true from a restore until the cluster has its bootstrap id, from which its counters continue
 * @param longestHoldMillis the largest {@link SessionSpec#holdMillis} so far, which sets the wait after a later restore
 * @param untilMillis the registry time until which earlier holders may act, or 0 if that wait has ended
 * @param unconfirmedRemotes the remotes that have not yet reported which namespaces they took over
 * @param movedNamespaces the namespaces that a remote may have taken over, and whose home is not set
 */
public record LockFence(
        boolean restoring,
        long longestHoldMillis,
        long untilMillis,
        TreePSet<String> unconfirmedRemotes,
        TreePSet<String> movedNamespaces)
        implements Fingerprint.Part {
    public static final LockFence NONE = new LockFence(false, 0, 0, TreePSet.empty(), TreePSet.empty());

    /** Returns true if no lock of a namespace may be granted. */
    public boolean blocks(String namespace) {
        return untilMillis != 0 || !unconfirmedRemotes.isEmpty() || movedNamespaces.contains(namespace);
    }

    /** Returns true if a key write must be rejected. Deletes are allowed in a moved namespace, which must be empty to get its new home. */
    public boolean blocksKeyWrite(String namespace, boolean delete) {
        return !unconfirmedRemotes.isEmpty() || (!delete && movedNamespaces.contains(namespace));
    }

    public LockFence bootstrapped() {
        return new LockFence(false, longestHoldMillis, untilMillis, unconfirmedRemotes, movedNamespaces);
    }

    public LockFence withSession(SessionSpec session) {
        long longest = Math.max(longestHoldMillis, session.holdMillis());
        return new LockFence(restoring, longest, untilMillis, unconfirmedRemotes, movedNamespaces);
    }

    public LockFence withoutWait() {
        return new LockFence(restoring, longestHoldMillis, 0, unconfirmedRemotes, movedNamespaces);
    }

    public LockFence withHomes(TreePSet<String> unconfirmed, TreePSet<String> moved) {
        return new LockFence(restoring, longestHoldMillis, untilMillis, unconfirmed, moved);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(restoring).add(longestHoldMillis).add(untilMillis);
        for (TreePSet<String> names : List.of(unconfirmedRemotes, movedNamespaces)) {
            fingerprint.add(names.size());
            names.forEach(fingerprint::add);
        }
    }
}
