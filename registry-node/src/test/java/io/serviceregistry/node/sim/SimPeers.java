package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.PeerFeatureLevels;
import io.serviceregistry.node.replication.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The peer transport of a node, over the simulated network. */
class SimPeers implements PeerTransport, PeerFeatureLevels {
    private final SimNetwork network;
    private final SimNode self;

    SimPeers(SimNetwork network, SimNode self) {
        this.network = network;
        this.self = self;
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        // A real connection that loses a message breaks, which fails the batch before the deadlines of its writes.
        long timeoutNanos = Math.min(timeout.toNanos(), Duration.ofSeconds(5).toNanos());
        return network.call(self, self.other(nodeId), timeoutNanos, node -> node.forwarded(commands));
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
        return network.call(self, self.other(nodeId), timeout.toNanos(), node -> node.onReadIndex(self.id(), term));
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        return network.call(
                self,
                self.other(nodeId),
                timeout.toNanos(),
                node -> CompletableFuture.completedFuture(node.raft().term()));
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        return network.call(
                self,
                self.other(nodeId),
                timeout.toNanos(),
                node -> CompletableFuture.completedFuture(node.digestAt(logIndex)));
    }

    @Override
    public CompletableFuture<FeatureLevelSupport> levelSupport(String nodeId, Duration timeout) {
        return network.call(
                self,
                self.other(nodeId),
                timeout.toNanos(),
                node -> CompletableFuture.completedFuture(new FeatureLevelSupport(FeatureLevel.NEWEST, false)));
    }
}
