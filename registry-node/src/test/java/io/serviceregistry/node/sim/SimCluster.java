package io.serviceregistry.node.sim;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.replication.write.WriteBatchConfig;
import io.serviceregistry.node.replication.write.WriteQueueLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One run of the simulation for a seed: a cluster, its clients and the injected faults. */
final class SimCluster {
    private static final long GRACE_MILLIS = 5_000;
    private static final Duration TICK = Duration.ofMillis(50);
    private static final long FAULTS_NANOS = 30_000 * SimWorld.MILLI;
    private static final long QUIET_MILLIS = 21_000;
    private static final int NO_SELF_PRESERVATION = 100; // a 100% threshold; self-preservation has its own simulation

    private final SimWorld world;
    private final SimNetwork network;
    private final SimLeadershipTracker leadership;
    private final SimInvariantChecker checker;
    private final SimBug bug;
    private final WriteBatchConfig writeConfig;
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<SimNode> replicas = new ArrayList<>();
    private final List<SimLeaseClient> clients = new ArrayList<>();
    private final boolean oneFaultAtATime;
    private final List<String> trace = new ArrayList<>();
    private final SimStateCorruption corruption;
    private int minReadyReplicas;
    private boolean losesReplicas;
    private boolean corrupt;
    private boolean quiet;

    SimCluster(long seed, SimBug bug) {
        this.world = new SimWorld(seed);
        this.bug = bug;
        this.network = new SimNetwork(world);
        this.leadership = new SimLeadershipTracker(world);
        this.oneFaultAtATime = world.oneIn(2);
        this.checker = new SimInvariantChecker(this, GRACE_MILLIS);
        this.corruption = new SimStateCorruption(this);
        ClusterSettings standard = ClusterSettings.DEFAULT;
        ClusterSettings settings = new ClusterSettings(
                bug.graceMillis(GRACE_MILLIS),
                standard.requestWindowMillis(),
                standard.maxStoredRequests(),
                standard.maxInstancesPerService(),
                standard.maxInstances(),
                NO_SELF_PRESERVATION,
                standard.massExpiryMinLeases(),
                standard.maxPreservationMillis());
        this.writeConfig = WriteBatchConfig.of(TICK, WriteQueueLimits.DEFAULT, settings);
        int size = world.oneIn(3) ? 5 : 3;
        for (int i = 1; i <= size; i++) {
            nodes.add(new SimNode(this, "n" + i));
        }
    }

    /** Returns a cluster in which the state of one node will be corrupted. */
    static SimCluster withCorruption(long seed) {
        SimCluster cluster = new SimCluster(seed, SimBug.NONE);
        cluster.corrupt = true;
        return cluster;
    }

    /** Returns a cluster whose clients renew and write only through its one to three read replicas. */
    static SimCluster withReplicas(long seed, SimBug bug) {
        SimCluster cluster = new SimCluster(seed, bug);
        int count = 1 + cluster.world.below(3);
        for (int i = 1; i <= count; i++) {
            cluster.replicas.add(new SimNode(cluster, ReplicaId.of("r" + i)));
        }
        cluster.minReadyReplicas = cluster.world.oneIn(3) ? (count + 1) / 2 : 0;
        return cluster;
    }

    /** Returns a cluster on default settings whose replicas never return after the faults, while its voters restart again and again. */
    static SimCluster withLostReplicas(long seed) {
        SimCluster cluster = withReplicas(seed, SimBug.NONE);
        cluster.minReadyReplicas = 0;
        cluster.losesReplicas = true;
        return cluster;
    }

    /** Runs a phase with faults and then a quiet phase, and checks the final state. A failure message includes the most recent faults. */
    SimInvariantChecker run() {
        try {
            simulate();
            return checker;
        } catch (AssertionError failure) {
            int from = Math.max(0, trace.size() - 6);
            throw new AssertionError(
                    failure.getMessage() + "; " + nodes.size() + " voters, " + replicas.size() + " replicas, lately: "
                            + String.join(", ", trace.subList(from, trace.size())),
                    failure);
        }
    }

    private void simulate() {
        allNodes().forEach(SimNode::start);
        SimClientCalls calls = new SimClientCalls(this);
        for (int i = 0; i < 6; i++) {
            SimLeaseClient client = new SimLeaseClient(this, calls, i);
            clients.add(client);
            world.after(world.between(500, 3_000), client::start);
        }
        for (int i = 0; i < 3; i++) {
            world.after(world.between(500, 3_000), new SimReader(this, calls)::readRepeatedly);
        }
        for (int i = 0; i < 3; i++) {
            world.after(world.between(500, 3_000), new SimLockHolder(this, calls, i)::start);
        }
        SimFaultInjector faults = new SimFaultInjector(this);
        world.after(world.between(1_000, 4_000), faults::injectNext);
        if (corrupt) {
            world.after(world.between(6_000, 20_000), corruption::inject);
        }
        world.run(FAULTS_NANOS);
        quiet = true;
        faults.repairAll();
        clients.forEach(SimLeaseClient::shutDown);
        if (losesReplicas) {
            waitForLostReplicas();
        }
        if (!replicas.isEmpty()) {
            // Leases must expire without the replicas that are not required.
            replicas.stream().skip(Math.max(1, minReadyReplicas)).forEach(SimNode::crash);
            world.run((GRACE_MILLIS + SimLeaseClient.EXTRA_TTL_ON_REPLICAS_MILLIS) * SimWorld.MILLI);
        }
        world.run(QUIET_MILLIS * SimWorld.MILLI);
        checker.checkEnd();
    }

    /** Restarts all voters once a minute for five minutes without replicas, and checks that registry time almost stands still. */
    private void waitForLostReplicas() {
        replicas.forEach(SimNode::crash);
        long beforeMillis = timeMillis();
        for (int minute = 0; minute < 5; minute++) {
            nodes.forEach(SimNode::crash);
            nodes.forEach(SimNode::start);
            world.run(60_000 * SimWorld.MILLI);
            if (minute < 4 && timeMillis() - beforeMillis > 2_000) {
                throw new AssertionError("NoEarlyExpiry: registry time runs in minute " + minute + " without replicas");
            }
        }
        // Each restart adds an election, and the rounding of the recorded wait.
        world.run(5 * 3_000 * SimWorld.MILLI);
    }

    private long timeMillis() {
        return nodes.stream()
                .mapToLong(node -> node.views().current().image().timeMillis())
                .max()
                .orElseThrow();
    }

    /** Returns the running, ready leader with the highest term, if there is one. */
    Optional<SimNode> leader() {
        return nodes.stream()
                .filter(node -> node.isRunning() && node.raft().isLeaderReady())
                .max((a, b) -> Long.compare(a.raft().term(), b.raft().term()));
    }

    /** Returns a random node that is up but has not seen the latest term: a deposed leader or one of its followers. */
    Optional<SimNode> staleNode() {
        long newest = nodes.stream().mapToLong(node -> node.raft().term()).max().orElse(0);
        List<SimNode> behind = nodes.stream()
                .filter(node -> node.isUp() && node.raft().term() < newest)
                .toList();
        return behind.isEmpty() ? Optional.empty() : Optional.of(behind.get(world.below(behind.size())));
    }

    /** Records an event for the failure message. */
    void record(String event) {
        trace.add(event + " at " + world.nowNanos() / SimWorld.MILLI);
    }

    /** Returns the remaining duration of the fault phase. */
    long faultsEndInNanos() {
        return FAULTS_NANOS - world.nowNanos();
    }

    SimWorld world() {
        return world;
    }

    SimNetwork network() {
        return network;
    }

    SimLeadershipTracker leadership() {
        return leadership;
    }

    SimInvariantChecker checker() {
        return checker;
    }

    SimStateCorruption corruption() {
        return corruption;
    }

    SimBug bug() {
        return bug;
    }

    WriteBatchConfig writeConfig() {
        return writeConfig;
    }

    /** Returns the voters. */
    List<SimNode> nodes() {
        return nodes;
    }

    List<SimNode> replicas() {
        return replicas;
    }

    List<SimNode> allNodes() {
        return Stream.concat(nodes.stream(), replicas.stream()).toList();
    }

    /** Returns the nodes that clients connect to: the replicas if there are any, and otherwise the voters. */
    List<SimNode> clientNodes() {
        return replicas.isEmpty() ? nodes : replicas;
    }

    SimNode anyClientNode() {
        return clientNodes().get(world.below(clientNodes().size()));
    }

    int minReadyReplicas() {
        return minReadyReplicas;
    }

    SimNode node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    SimNode anyNode() {
        return nodes.get(world.below(nodes.size()));
    }

    List<SimNode> othersOf(SimNode self) {
        return nodes.stream().filter(node -> node != self).toList();
    }

    boolean isOneFaultAtATime() {
        return oneFaultAtATime;
    }

    /** Returns true once the fault phase is over. */
    boolean isQuiet() {
        return quiet;
    }
}
