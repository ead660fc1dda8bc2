package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.DigestChecker;
import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BackgroundThreads;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of node processes whose status is polled continuously. Driven by one thread; {@link #close} may be called by another, such as a
 * shutdown hook, and then stops everything immediately.
 */
class WatchedCluster implements AutoCloseable {
    /** The polling interval for scenarios that time events to a few hundredths of a second. */
    private static final Duration OFTEN = Duration.ofMillis(20);

    /** The polling interval for scenarios that only need the current leader and health. */
    static final Duration NOW_AND_THEN = Duration.ofMillis(80);

    private final RegistryCluster cluster;
    private final Duration look;
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(2, BackgroundThreads.named("watch"));
    private final Map<String, NodeCalls> calls = new ConcurrentHashMap<>();
    private final DigestChecker digests = new DigestChecker();
    private volatile ClusterWatch watch;
    private boolean closed; // guarded by this

    WatchedCluster(FaultPlan plan) {
        this(new RegistryCluster(plan.nodes(), plan.directory(), plan.java(), plan.settings()), OFTEN);
    }

    /**
     * @param look the interval between status requests to each node
     */
    WatchedCluster(RegistryCluster planned, Duration look) {
        cluster = planned;
        this.look = look;
        watch = watchOf(planned.ids());
    }

    private ClusterWatch watchOf(List<String> nodes) {
        return new ClusterWatch(nodes.stream().map(this::calls).toList(), digests);
    }

    /** Replaces the set of nodes that are polled and must be healthy. */
    final void watchOnly(List<String> nodes) {
        watch = watchOf(nodes);
    }

    /**
     * Starts the nodes and waits until the cluster is healthy.
     *
     * @throws IllegalStateException if it does not become healthy in time
     */
    void start() {
        cluster.ids().forEach(this::restart);
        var unused = timer.scheduleAtFixedRate(() -> watch.look(), 0, look.toMillis(), TimeUnit.MILLISECONDS);
        awaitWhole("at the start");
        cluster.admitLoad();
    }

    /** Starts a node that is not running. */
    public synchronized void restart(String node) {
        if (closed) {
            throw new IllegalStateException("the cluster is already closed");
        }
        cluster.start(node);
    }

    /** Waits until all nodes agree on the leader, and have applied every entry that is currently known to be committed. */
    final void awaitWhole(String when) {
        long goal = watch.commitIndex();
        if (!Waiting.until(() -> watch.ailment(goal).isEmpty())) {
            throw new IllegalStateException("the cluster is not healthy " + when + ": "
                    + watch.ailment(goal).orElse("it recovered only after the timeout"));
        }
    }

    final RegistryCluster cluster() {
        return cluster;
    }

    /** Returns the ids of the monitored nodes, including faulty ones. */
    public List<String> nodes() {
        return watch.nodes();
    }

    final List<String> addresses() {
        return nodes().stream().map(cluster::address).toList();
    }

    public ServerProcess process(String node) {
        return cluster.process(node);
    }

    /** Returns a client for a node, on a connection that the workload does not share. */
    final NodeCalls calls(String node) {
        return calls.computeIfAbsent(node, id -> new NodeCalls(id, cluster.address(id), cluster.operator(), timer));
    }

    /** Returns a client for each monitored node. */
    final List<NodeCalls> calls() {
        return nodes().stream().map(this::calls).toList();
    }

    final ClusterWatch watch() {
        return watch;
    }

    final DigestChecker digests() {
        return digests;
    }

    /**
     * Waits until all nodes report the same state digest at one log index, and returns a violation on timeout. Call it after writes have
     * stopped.
     */
    final Optional<Violation> disagreement() {
        long logIndex = watch.commitIndex();
        return Waiting.until(() -> digests.agreedSince(logIndex, nodes().size()))
                ? Optional.empty()
                : Optional.of(new Violation(
                        "SameDigestAtSameIndex",
                        "the nodes never reported the same digest at a log index at or after " + logIndex));
    }

    /** Marks the cluster as closed, and returns true if it was not closed before. */
    final synchronized boolean closes() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /** Stops the polling, the nodes and the connections. Idempotent. */
    @Override
    public void close() {
        closes();
        timer.shutdownNow();
        cluster.close();
        calls.values().forEach(NodeCalls::close);
    }
}
