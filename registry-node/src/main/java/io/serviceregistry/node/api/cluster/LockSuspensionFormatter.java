package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.mirror.LinkFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Explains to an operator why a restored cluster grants no locks, and how to proceed. It names no namespace, because any caller may read it. */
final class LockSuspensionFormatter {
    private LockSuspensionFormatter() {}

    /** Returns the reasons, or an empty string if locks are granted. */
    static String describe(LockFence fence, long timeMillis, Map<String, LinkFailure.Kind> failures) {
        List<String> reasons = new ArrayList<>();
        if (fence.untilMillis() != 0) {
            long seconds = Math.max(1, (fence.untilMillis() - timeMillis + 999) / 1_000);
            reasons.add("holders from before the restore may act for another " + seconds
                    + " s (if all have stopped: registryctl backup resume-locks --skip-wait)");
        }
        if (!fence.unconfirmedRemotes().isEmpty()) {
            reasons.add(
                    "the remotes " + fence.unconfirmedRemotes() + " have not reported which namespaces they took over"
                            + ", so key writes wait too (if none: registryctl backup resume-locks --skip-remotes)");
        }
        for (String remote : fence.unconfirmedRemotes()) {
            LinkFailure.Kind kind = failures.get(remote);
            if (kind != null) {
                boolean denied = kind == LinkFailure.Kind.UNAUTHENTICATED || kind == LinkFailure.Kind.PERMISSION_DENIED;
                String remedy = denied
                        ? "the link needs a token with DISCOVER there, in every namespace that it took over"
                        : "see the leader's log";
                reasons.add("the query of " + remote + " failed with " + kind + " (" + remedy + ")");
            }
        }
        if (!fence.movedNamespaces().isEmpty()) {
            reasons.add("a remote may have taken over the suspended_namespaces of GET /v1/remotes"
                    + " (empty them here, then: registryctl federation connect REMOTE --home NAMESPACE;"
                    + " if one has not moved: registryctl backup resume-locks --reclaim NAMESPACE)");
        }
        return String.join("; ", reasons);
    }
}
