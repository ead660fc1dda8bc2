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
 * A cluster of processes that is asked for its status all the time. One thread drives it; {@link #close} may be called by another,
 * such as that of an interrupt from the keyboard, and then ends everything at once.
 */
class WatchedCluster implements AutoCloseable {
    /** As often as a moment is to be told to some hundredths of a second. */
    private static final Duration OFTEN = Duration.ofMillis(20);

    /** As often as a run needs that goes by what it is told. */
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

    /** @param look the time between two questions to each node */
    WatchedCluster(RegistryCluster planned, Duration look) {
        cluster = planned;
        this.look = look;
        watch = watchOf(planned.ids());
    }

    private ClusterWatch watchOf(List<String> nodes) {
        return new ClusterWatch(nodes.stream().map(this::calls).toList(), digests);
    }

    /** From now on these are the nodes that are to be whole. */
    final void watchOnly(List<String> nodes) {
        watch = watchOf(nodes);
    }

    /**
     * Starts the nodes and waits until they are whole.
     *
     * @throws IllegalStateException when they do not become so
     */
    void start() {
        cluster.ids().forEach(this::restart);
        var unused = timer.scheduleAtFixedRate(() -> watch.look(), 0, look.toMillis(), TimeUnit.MILLISECONDS);
        awaitWhole("at the start");
        cluster.admitLoad();
    }

    /** Starts a node that does not run. */
    public synchronized void restart(String node) {
        if (closed) {
            throw new IllegalStateException("the run was ended");
        }
        cluster.start(node);
    }

    /** Waits until all nodes follow one leader and have applied what is known to be committed now. */
    final void awaitWhole(String when) {
        long goal = watch.commitIndex();
        if (!Waiting.until(() -> watch.ailment(goal).isEmpty())) {
            throw new IllegalStateException("the cluster is not whole " + when + ": "
                    + watch.ailment(goal).orElse("it has just become so"));
        }
    }

    final RegistryCluster cluster() {
        return cluster;
    }

    /** The nodes that are watched, sick or not. */
    public List<String> nodes() {
        return watch.nodes();
    }

    final List<String> addresses() {
        return nodes().stream().map(cluster::address).toList();
    }

    /** The process of a node. */
    public ServerProcess process(String node) {
        return cluster.process(node);
    }

    /** Calls to a node that no load uses. */
    final NodeCalls calls(String node) {
        return calls.computeIfAbsent(node, id -> new NodeCalls(id, cluster.address(id), cluster.operator(), timer));
    }

    /** Calls to each node. */
    final List<NodeCalls> calls() {
        return nodes().stream().map(this::calls).toList();
    }

    final ClusterWatch watch() {
        return watch;
    }

    final DigestChecker digests() {
        return digests;
    }

    /** What is wrong when not all nodes come to show one digest at one log index, now that nothing is written any more. */
    final Optional<Violation> disagreement() {
        long logIndex = watch.commitIndex();
        return Waiting.until(() -> digests.agreedSince(logIndex, nodes().size()))
                ? Optional.empty()
                : Optional.of(new Violation(
                        "SameDigestAtSameIndex",
                        "the nodes never showed one digest at one log index from " + logIndex));
    }

    /** Whether it was closed; if not, it is now. */
    final synchronized boolean closes() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /** Ends everything that was started here. Any number of times. */
    @Override
    public void close() {
        closes();
        timer.shutdownNow();
        cluster.close();
        calls.values().forEach(NodeCalls::close);
    }
}
