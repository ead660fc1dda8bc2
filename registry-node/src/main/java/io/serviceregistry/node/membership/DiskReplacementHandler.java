package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.cluster.MembershipConfig;
import io.serviceregistry.node.membership.DiskReplacementClient.Done;
import io.serviceregistry.node.membership.DiskReplacementClient.Eligible;
import io.serviceregistry.node.membership.DiskReplacementClient.Pending;
import io.serviceregistry.node.membership.DiskReplacementClient.Redirect;
import io.serviceregistry.node.membership.DiskReplacementClient.Request;
import io.serviceregistry.node.membership.DiskReplacementClient.Response;
import io.serviceregistry.node.membership.MemberReplacement.Inspection;
import io.serviceregistry.node.membership.MemberReplacement.Progress;
import java.util.concurrent.CompletableFuture;

/**
 * Handles requests from nodes for the automatic replacement of their lost disks. Thread-safe and non-blocking.
 *
 * @param enabled this node's {@code membership.auto-replace}; if false, only operators can change the members
 */
public record DiskReplacementHandler(MembershipChanger changes, boolean enabled) {
    /** Handles a replacement request. The returned future never completes exceptionally. */
    public CompletableFuture<Response> handle(Request request) {
        if (!changes.consensus().isLeaderReady()) {
            return CompletableFuture.completedFuture(changes.consensus()
                    .leaderId()
                    .flatMap(changes.cluster()::find)
                    .<Response>map(leader -> new Redirect(leader.id(), leader.peer()))
                    .orElse(new Pending("")));
        }
        if (!enabled) {
            return pending(MembershipConfig.AUTO_REPLACE + " is false on the leader");
        }
        MemberReplacement replacement = new MemberReplacement(changes, request.nodeId());
        return replacement
                .inspect()
                .thenCompose(found -> resume(replacement, found, request))
                .exceptionally(failure -> new Pending(MembershipChanger.reasonOf(failure)));
    }

    private static CompletableFuture<Response> resume(
            MemberReplacement replacement, Inspection found, Request request) {
        if (!found.incarnation().equals(request.incarnation())) {
            return pending("another process runs as " + request.nodeId() + " at "
                    + found.member().peer());
        }
        if (found.stage() == Progress.INTACT) {
            return CompletableFuture.completedFuture(new Done());
        }
        if (request.confirmed()) {
            return replacement.resume(found).thenApply(done -> new Done());
        }
        // A node that an operator has removed must not rejoin automatically.
        return found.stage() == Progress.LOST
                ? CompletableFuture.completedFuture(new Eligible())
                : pending(request.nodeId() + " is not a member");
    }

    private static CompletableFuture<Response> pending(String reason) {
        return CompletableFuture.completedFuture(new Pending(reason));
    }
}
