package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.boot.threads.RenewalTicker;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.replica.ClusterLineage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node of the cluster. Starts its {@link NodeComponents} in order, and stops them in reverse order. */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeComponents components;
    private final NodeConfig config;
    private final NodeThreads threads;
    private final NodeBackgroundTasks tasks;
    private final List<ProtocolServer> servers = new CopyOnWriteArrayList<>();
    private final FutureTask<Optional<String>> stop = new FutureTask<>(this::stopComponents);
    private volatile @Nullable NodeMetrics metrics;
    private volatile boolean stopping;

    Node(NodeComponents components) {
        this.components = components;
        this.config = components.config;
        this.threads = components.threads;
        this.tasks = new NodeBackgroundTasks(components, this::publishReadiness);
    }

    /**
     * Starts a node. On return, the node is a cluster member and listens on its ports, but may not be ready yet. With an empty data
     * directory, blocks until the node has bootstrapped or joined the cluster, or the thread is interrupted.
     *
     * @param faults notified of fatal errors
     * @throws StartException if the node fails to start; none of its components is left running
     */
    public static Node start(NodeConfig config, FaultHandler faults) throws StartException {
        return start(config, faults, NodeTestHooks.STANDARD);
    }

    /** Like {@link #start(NodeConfig, FaultHandler)}, with components that a test replaces. */
    static Node start(NodeConfig config, FaultHandler faults, NodeTestHooks hooks) throws StartException {
        return new NodeStartup(config, faults, hooks, new ClusterLineage()).run(Duration.ZERO);
    }

    /**
     * Starts Raft on another thread, and meanwhile the servers: peer, gRPC, then the others. The election and the log replay overlap with
     * building the servers, and liveness probes succeed while a large state is loading.
     */
    void startComponents() throws IOException, PortInUseException {
        // An unresponsive JWT issuer must not delay the keys of the others.
        threads.issuer().setCorePoolSize(Math.max(1, config.auth().jwtIssuers().size()));
        components.auth.start(config.tls().reloadEvery(), threads.certificates(), threads.issuer(), threads.audit());
        RenewalTicker.start(
                components.engine.renewals(),
                config.lease().tick(),
                components.quotas.clients().backlog()::isBehind,
                components.clock,
                threads.renewal());
        CompletableFuture<Void> member = CompletableFuture.runAsync(
                this::startLog, NodeThreads.threadPerTask(config.node().id() + "-start"));
        try {
            for (ProtocolServer server : components.role.newServers(components)) {
                open(server);
            }
            components.hooks.beforeClientPorts();
            clientServers().startAll(this::open);
        } finally {
            member.exceptionally(failure -> null).join(); // Ratis must not be closed while it is starting.
        }
        member.join();
        components.readiness.onListening();
        publishReadiness();
        components.role.onListening(Objects.requireNonNull(metrics));
        LOG.info(
                "Node {} of cluster {} is listening: {}",
                config.self().id(),
                components.roster.id(),
                config.self().addresses());
    }

    private ClientProtocolServers clientServers() {
        ApiOperations operations = components.apiOperations();
        NodeMetrics bound = new NodeMetrics();
        metrics = bound;
        new NodeMetricsBinder(bound).bind(components);
        return new ClientProtocolServers(components, operations, bound);
    }

    private void open(ProtocolServer server) throws IOException, PortInUseException {
        try {
            server.start();
        } finally {
            servers.add(server); // A server that failed to start may still have threads to stop.
        }
        publishReadiness();
    }

    private void startLog() {
        try {
            components.role.start(components, () -> stopping);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        tasks.start();
    }

    private synchronized void publishReadiness() {
        boolean ready = components.self.health().acceptsTraffic();
        servers.forEach(server -> server.setServing(ready));
    }

    /** Returns true if this node can serve requests: it has recently completed a read barrier, and has a known leader. */
    public boolean isReady() {
        return components.isReady();
    }

    /**
     * Stops the node gracefully, with the steps of {@link NodeShutdown}. Thread-safe: the first caller stops the node, and other callers wait for it.
     *
     * @return a message that names the step that timed out, or empty if none did. Acknowledged writes are on disk in either case
     */
    public Optional<String> stop() {
        stop.run();
        try {
            return stop.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("stopping was interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private Optional<String> stopComponents() throws InterruptedException {
        stopping = true;
        try {
            return new NodeShutdown(components, tasks, servers, this::publishReadiness).run();
        } finally {
            threads.shutdownNow();
            Optional.ofNullable(metrics).ifPresent(NodeMetrics::close);
            NodeStartup.closeQuietly(components.directory);
        }
    }
}
