package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.replication.ConsensusView;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells the leader if this node is behind with its client connections, and may therefore miss renewals. Does not block.
 *
 * @param isStarting returns true while this node can serve no request yet
 * @param suspendExpiry called with this node's id if it is the leader itself
 * @param notifyLeader called with the leader's id otherwise; completes with true if a majority keeps up. A report may be lost, because it
 *     is repeated.
 */
public record OverloadReporter(
        ClientBacklog backlog,
        ClientShedding shedding,
        ConsensusView consensus,
        BooleanSupplier isStarting,
        Consumer<String> suspendExpiry,
        Function<String, CompletableFuture<Boolean>> notifyLeader) {

    /** Must be called every {@link ClientBacklog#TICK}, by one thread. */
    public void tick() {
        backlog.tick();
        shedding.tick(consensus.leaderId().orElse(""));
        if (backlog.isBehind()) {
            consensus.leaderId().ifPresent(this::report);
        }
    }

    private void report(String leader) {
        if (leader.equals(consensus.nodeId())) {
            suspendExpiry.accept(leader);
        } else {
            // A node that has only been starting keeps its clients.
            var unused = notifyLeader
                    .apply(leader)
                    .thenAccept(keepsUp -> shedding.onResponse(leader, keepsUp && !isStarting.getAsBoolean()));
        }
    }
}
