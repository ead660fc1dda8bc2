package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.StopConfig;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.service.AdmissionControl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a node gracefully: rejects new requests, drains those in flight, transfers leadership and closes all components. */
final class NodeStop {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);

    /** Time after the drain timeout in which the servers close their client connections gracefully. */
    private static final Duration PARTING = Duration.ofSeconds(2);

    /** Extra time for a shutdown step to return after its own timeout has elapsed. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    private final String nodeId;
    private final StopConfig bounds;
    private final Cluster roster;
    private final RatisNode raft;
    private final AdmissionControl gate;
    private final List<Door> doors;

    NodeStop(
            String nodeId, StopConfig bounds, Cluster roster, RatisNode raft, AdmissionControl gate, List<Door> doors) {
        this.nodeId = nodeId;
        this.bounds = bounds;
        this.roster = roster;
        this.raft = raft;
        this.gate = gate;
        this.doors = doors;
    }

    /**
     * Runs the shutdown steps.
     *
     * @param close the last step, which closes the components
     * @return a message that names the step that timed out, or empty if none did
     */
    Optional<String> run(BoundedSteps.Body close) throws InterruptedException {
        LOG.info("Stopping node {}", nodeId);
        return new BoundedSteps(nodeId + "-stop")
                .then("draining requests", bounds.drain().plus(PARTING).plus(SLACK), this::drain)
                .then("transferring leadership", bounds.leadership().plus(SLACK), this::handOverLeadership)
                .then("closing", bounds.close().plus(SLACK), close)
                .run();
    }

    /** Drains the requests in flight. Meanwhile takes a snapshot, so that the next start has fewer log entries to replay. */
    private void drain() throws InterruptedException {
        Duration bound = bounds.drain();
        CompletableFuture<Void> snapshot =
                raft.snapshotBeforeStop(bound).completeOnTimeout(null, bound.toMillis(), TimeUnit.MILLISECONDS);
        doors.forEach(Door::stopTaking); // first, so that health watchers are notified before requests fail
        gate.stop();
        for (Door door : doors) {
            door.drain(bound);
        }
        snapshot.join();
    }

    private void handOverLeadership() {
        if (raft.consensus().role() != Role.LEADER || roster.members().size() == 1) {
            return;
        }
        Duration bound = bounds.leadership();
        boolean moved = raft.transferLeadership(Optional.empty(), bound)
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, bound.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        // If the transfer fails, the other nodes elect a leader after their election timeout.
        LOG.info("Leadership transfer {}", moved ? "succeeded" : "failed or timed out");
    }
}
