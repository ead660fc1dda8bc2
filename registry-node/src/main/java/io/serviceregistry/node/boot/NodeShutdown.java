package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.boot.threads.ShutdownSequence;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.ShutdownConfig;
import io.serviceregistry.node.protocol.common.ProtocolServer;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.ConsensusView.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a node gracefully: rejects new requests, drains those in flight, transfers leadership and closes all components. */
final class NodeShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

    /** Time after the drain timeout in which the servers close their client connections gracefully. */
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** Extra time for a shutdown step to return after its own timeout has elapsed. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    private final String nodeId;
    private final ShutdownConfig timeouts;
    private final ClusterTopology roster;
    private final RatisNode raft;
    private final AdmissionControl admission;
    private final List<ProtocolServer> servers;

    NodeShutdown(
            String nodeId,
            ShutdownConfig timeouts,
            ClusterTopology roster,
            RatisNode raft,
            AdmissionControl admission,
            List<ProtocolServer> servers) {
        this.nodeId = nodeId;
        this.timeouts = timeouts;
        this.roster = roster;
        this.raft = raft;
        this.admission = admission;
        this.servers = servers;
    }

    /**
     * Runs the shutdown steps.
     *
     * @param close the last step, which closes the components
     * @return a message that names the step that timed out, or empty if none did
     */
    Optional<String> run(ShutdownSequence.Action close) throws InterruptedException {
        LOG.info("Stopping node {}", nodeId);
        return new ShutdownSequence(nodeId + "-stop")
                .then(
                        "draining requests",
                        timeouts.drain().plus(DISCONNECT_TIMEOUT).plus(SLACK),
                        this::drain)
                .then("transferring leadership", timeouts.leadership().plus(SLACK), this::transferLeadership)
                .then("closing", timeouts.close().plus(SLACK), close)
                .run();
    }

    /** Drains the requests in flight. Meanwhile takes a snapshot, so that the next start has fewer log entries to replay. */
    private void drain() throws InterruptedException {
        Duration timeout = timeouts.drain();
        CompletableFuture<Void> snapshot =
                raft.snapshotBeforeStop(timeout).completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
        servers.forEach(
                ProtocolServer::prepareToStop); // first, so that health watchers are notified before requests fail
        admission.stop();
        for (ProtocolServer server : servers) {
            server.drain(timeout);
        }
        snapshot.join();
    }

    private void transferLeadership() {
        if (raft.consensus().role() != Role.LEADER || roster.members().size() == 1) {
            return;
        }
        Duration timeout = timeouts.leadership();
        boolean moved = raft.transferLeadership(Optional.empty(), timeout)
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        // If the transfer fails, the other nodes elect a leader after their election timeout.
        LOG.info("Leadership transfer {}", moved ? "succeeded" : "failed or timed out");
    }
}
