package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.membership.DiskReplacementRequester;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.DiskReplacementGrpcClient;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the replacement of this node after a disk loss, from the invitation until the node is a voter, and across restarts. With
 * {@code membership.auto-replace}, keeps requesting to be added, because a leader change or a crash may have aborted the addition.
 *
 * @param ready true if the node has caught up since it started; until then, its voter list may predate its removal
 */
record DiskReplacementPoller(
        NodeConfig config,
        LocalMembership membership,
        ConsensusView consensus,
        BooleanSupplier ready,
        NodeThreads threads) {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacementPoller.class);
    private static final long POLL_MILLIS = 250;

    /** Starts polling. Polling stops when the replacement completes or the node's executors shut down. */
    void start(NodeTls tls) {
        Clock clock = new SystemClock();
        poll(new DiskReplacementRequester(
                config.cluster(),
                membership,
                new DiskReplacementGrpcClient(config.cluster().id(), tls, clock),
                clock,
                threads.snapshot()));
    }

    private void poll(DiskReplacementRequester requester) {
        if (ready.getAsBoolean() && isVoter()) {
            threads.snapshot().execute(this::finish);
        } else if (membership.isReplacing()) {
            if (config.membership().autoReplace()) {
                requester.poll();
            }
            var unused = threads.timer().schedule(() -> poll(requester), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isVoter() {
        return consensus
                .committedVoters()
                .filter(voters -> voters.contains(consensus.nodeId()))
                .isPresent();
    }

    private void finish() {
        try {
            membership.finishReplacement();
        } catch (IOException e) {
            LOG.warn("Failed to record that the replacement of this node is complete: {}", e.toString());
        }
    }
}
