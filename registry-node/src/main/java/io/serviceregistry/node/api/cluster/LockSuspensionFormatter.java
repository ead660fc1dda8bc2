package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.List;

/** Explains to an operator why a restored cluster grants no locks, and how to proceed. */
final class LockSuspensionFormatter {
    /** Maximum number of namespaces that are named, which keeps a status short. */
    private static final int MAX_NAMES = 10;

    private LockSuspensionFormatter() {}

    /** Returns the reasons, or an empty string if locks are granted. */
    static String describe(StateImage image) {
        LockFence fence = image.locks().fence();
        List<String> reasons = new ArrayList<>();
        if (fence.untilMillis() != 0) {
            long seconds = Math.max(1, (fence.untilMillis() - image.timeMillis() + 999) / 1_000);
            reasons.add("holders from before the restore may act for another " + seconds
                    + " s (if all have stopped: registryctl backup resume-locks --skip-wait)");
        }
        if (!fence.unconfirmedRemotes().isEmpty()) {
            reasons.add(
                    "the remotes " + fence.unconfirmedRemotes() + " have not reported which namespaces they took over"
                            + " (if none: registryctl backup resume-locks --skip-remotes)");
        }
        if (!fence.movedNamespaces().isEmpty()) {
            reasons.add("a remote has taken over the namespaces "
                    + fence.movedNamespaces().stream().limit(MAX_NAMES).toList()
                    + " (empty them here, then: registryctl federation connect REMOTE --home NAMESPACE)");
        }
        return String.join("; ", reasons);
    }
}
