package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of node processes whose status is polled continuously. Driven by one thread; {@link #close} may be called by another, such as a
 * shutdown hook, and then stops everything immediately.
 */
public class MonitoredCluster implements AutoCloseable {
    /** The polling interval for scenarios that time events to a few hundredths of a second. */
    private static final Duration FAST_POLL = Duration.ofMillis(20);

    /** The polling interval for scenarios that only need the current leader and health. */
    static final Duration SLOW_POLL = Duration.ofMillis(80);

    private final RegistryCluster cluster;
    private final Duration pollInterval;
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(2, DaemonThreadFactories.named("watch"));
    private final Map<String, SingleNodeClient> calls = new ConcurrentHashMap<>();
    private final DigestChecker digests = new DigestChecker();
    private final Set<String> faulty = ConcurrentHashMap.newKeySet();
    private volatile ClusterStatusPoller poller;
    private volatile Optional<AbandonedLeaseWorkload> abandoned = Optional.empty();
    private boolean closed; // guarded by this

    public MonitoredCluster(FaultTestSettings plan) {
        this(plan.newCluster(NodeEnvironment.LOOPBACK), FAST_POLL);
    }

    /** Monitors a cluster that is configured but not started. */
    public MonitoredCluster(RegistryCluster planned) {
        this(planned, SLOW_POLL);
    }

    /** Monitors a cluster at an interval, which must be below the 500 ms after which a status is outdated. */
    public MonitoredCluster(RegistryCluster planned, Duration pollInterval) {
        cluster = planned;
        this.pollInterval = pollInterval;
        poller = newPoller(planned.allIds());
    }

    private ClusterStatusPoller newPoller(List<String> nodes) {
        return new ClusterStatusPoller(nodes.stream().map(this::calls).toList(), digests);
    }

    /** Replaces the set of nodes that are polled and must be healthy. */
    final void setMonitoredNodes(List<String> nodes) {
        poller = newPoller(nodes);
    }

    /**
     * Starts the nodes and waits until the cluster is healthy.
     *
     * @throws IllegalStateException if it does not become healthy in time
     */
    public void start() {
        cluster.allIds().forEach(this::restart);
        var unused = timer.scheduleAtFixedRate(() -> poller.poll(), 0, pollInterval.toMillis(), TimeUnit.MILLISECONDS);
        awaitHealthy("at the start");
        cluster.authorizeLoad();
    }

    /** Starts to abandon instances and locks, until the final checks. */
    public final void abandonLeases(long seed) {
        abandoned =
                Optional.of(new AbandonedLeaseWorkload(this::nodes, cluster.replicaIds(), this::calls, faulty, seed));
        abandoned.get().start();
    }

    /** Returns the live set of nodes that are marked as affected by a fault. */
    final Set<String> faulty() {
        return faulty;
    }

    /** Starts a node that is not running. */
    public synchronized void restart(String node) {
        if (closed) {
            throw new IllegalStateException("the cluster is already closed");
        }
        cluster.start(node);
    }

    /** Waits until all nodes agree on the leader, and have applied every entry that is currently known to be committed. */
    public final void awaitHealthy(String when) {
        long goal = poller.commitIndex();
        if (!Polling.until(() -> poller.healthProblem(goal).isEmpty())) {
            throw new IllegalStateException("the cluster is not healthy " + when + ": "
                    + poller.healthProblem(goal).orElse("it recovered only after the timeout"));
        }
    }

    public final RegistryCluster cluster() {
        return cluster;
    }

    /** Returns the ids of the monitored voters, including faulty ones. */
    public List<String> nodes() {
        List<String> replicas = cluster.replicaIds();
        return allNodes().stream().filter(node -> !replicas.contains(node)).toList();
    }

    /** Returns the ids of the monitored voters and read replicas. */
    public final List<String> allNodes() {
        return poller.nodes();
    }

    public final List<String> addresses() {
        return nodes().stream().map(cluster::address).toList();
    }

    public ServerProcess process(String node) {
        return cluster.process(node);
    }

    /** Returns a client for a node, on a connection that the workload does not share. */
    public final SingleNodeClient calls(String node) {
        return calls.computeIfAbsent(
                node, id -> new SingleNodeClient(id, cluster.address(id), cluster.operator(), timer));
    }

    public final List<SingleNodeClient> calls() {
        return nodes().stream().map(this::calls).toList();
    }

    public final ClusterStatusPoller poller() {
        return poller;
    }

    public final DigestChecker digests() {
        return digests;
    }

    /**
     * Waits until all nodes report the same state digest at one log index, and reports a violation on timeout. Call it after writes have
     * stopped.
     */
    public final void checkMatchingDigests(RobustnessReport report) {
        long logIndex = poller.commitIndex();
        if (!Polling.until(() -> digests.allMatchSince(logIndex, allNodes().size()))) {
            report.violated(
                    "SameDigestAtSameIndex",
                    "the nodes never reported the same digest at a log index at or after " + logIndex);
        } else {
            report.count("same final digest on", String.join(" ", allNodes()));
        }
    }

    /** Runs the checks with which every fault run ends: the {@link RedundancyCheck}, and that of the abandoned leases. */
    public final void runFinalChecks(RobustnessReport report) {
        checkAbandonedLeasesAfter(() -> checkRedundancy(report), report);
    }

    /** Stops abandoning leases, and runs other checks while the last ones end. Does not wait for those if the run has failed. */
    final void checkAbandonedLeasesAfter(Runnable otherChecks, RobustnessReport report) {
        abandoned.ifPresent(AbandonedLeaseWorkload::stop);
        otherChecks.run();
        abandoned.ifPresent(workload -> {
            if (report.isClean()) {
                workload.awaitEnd(Polling::until);
            }
            workload.close();
            workload.addTo(report);
        });
    }

    /** Runs the {@link RedundancyCheck} unless the run has failed already, and waits until the cluster is healthy again. */
    private void checkRedundancy(RobustnessReport report) {
        if (report.isClean()) {
            report.addAll(
                    RedundancyCheck.run(cluster, calls(), node -> {}).stream().toList());
        }
        if (report.isClean()) {
            awaitHealthy("after each node was paused");
        }
    }

    /** Marks the cluster as closed, and returns true if it was not closed before. */
    final synchronized boolean markClosed() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /** Stops the polling, the nodes and the connections. Idempotent. */
    @Override
    public void close() {
        markClosed();
        abandoned.ifPresent(AbandonedLeaseWorkload::close);
        timer.shutdownNow();
        cluster.close();
        calls.values().forEach(SingleNodeClient::close);
    }
}
