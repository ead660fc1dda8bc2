package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.threads.ShutdownSequence;
import io.serviceregistry.node.config.section.ShutdownConfig;
import io.serviceregistry.node.net.listener.ProtocolServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node gracefully: moves the clients of a load balancer away, rejects new requests, drains those in flight, transfers leadership and
 * closes all components.
 */
record NodeShutdown(
        NodeComponents node, NodeBackgroundTasks tasks, List<ProtocolServer> servers, Runnable publishReadiness) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

    /** Time after the drain timeout in which the servers close their client connections gracefully. */
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** Extra time for a shutdown step to return after its own timeout has elapsed. */
    private static final Duration SLACK = Duration.ofSeconds(1);

    /** Timeout for closing a server whose requests have already been drained. */
    private static final Duration SERVER_CLOSE_TIMEOUT = Duration.ofMillis(500);

    /** The longest time by which an unreachable member delays the shutdown. */
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofMillis(500);

    /**
     * Runs the shutdown steps.
     *
     * @return a message that names the step that timed out, or empty if none did
     */
    Optional<String> run() throws InterruptedException {
        String nodeId = node.config.node().id();
        ShutdownConfig timeouts = node.config.stop();
        LOG.info("Stopping node {}", nodeId);
        return new ShutdownSequence(nodeId + "-stop")
                .then("handing off clients", timeouts.handoff().plus(SLACK), this::handOff)
                .then(
                        "draining requests",
                        timeouts.drain().plus(DISCONNECT_TIMEOUT).plus(SLACK),
                        this::drain)
                .then(
                        "transferring leadership",
                        timeouts.leadership().plus(SLACK),
                        () -> node.role.transferLeadership(timeouts.leadership()))
                .then("closing", timeouts.close().plus(SLACK), this::close)
                .run();
    }

    private void handOff() throws InterruptedException {
        Runnable failReadiness = () -> {
            node.readiness.onStopping();
            publishReadiness.run();
        };
        new ClientHandoff(node.quotas.clients().reconnects(), failReadiness, node.clock)
                .run(node.config.stop().handoff());
    }

    private void drain() throws InterruptedException {
        Duration timeout = node.config.stop().drain();
        CompletableFuture<Void> prepared =
                node.role.prepareToStop(timeout).completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
        servers.forEach(
                ProtocolServer::prepareToStop); // first, so that health watchers are notified before requests fail
        node.admission.stop();
        // A batch may be in flight that lacks the latest uses.
        CompletableFuture<Void> usesRecorded = tasks.recordTokenUses()
                .thenCompose(earlier -> tasks.recordTokenUses())
                .completeOnTimeout(null, ANNOUNCE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        List<CompletableFuture<Void>> announcements = node.peerIds().stream()
                .map(peer -> node.peers.announceStop(peer, ANNOUNCE_TIMEOUT))
                .toList();
        for (ProtocolServer server : servers) {
            server.drain(timeout);
        }
        prepared.join();
        usesRecorded.join();
        announcements.forEach(CompletableFuture::join);
    }

    private void close() throws InterruptedException, IOException {
        CompletableFuture<Void> mirrorsSaved = node.federation.close();
        node.engine.writes().stop();
        tasks.stopProposing();
        node.role.stopTasks();
        node.balancer.close();
        for (ProtocolServer server : servers) {
            server.close(SERVER_CLOSE_TIMEOUT);
        }
        node.role.close();
        node.auth.audit().flush();
        // The files are only a cache, so a slow disk does not fail the shutdown.
        mirrorsSaved
                .completeOnTimeout(null, node.config.stop().close().toMillis() / 2, TimeUnit.MILLISECONDS)
                .join();
    }
}
