package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.consistency.UpgradeBackup;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.health.ProbeAddressFilter;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.peer.VoterExitDetector;
import io.serviceregistry.node.replica.AbsentLog;
import io.serviceregistry.node.replica.ClusterLineage;
import io.serviceregistry.node.replica.FollowedCluster;
import io.serviceregistry.node.replica.FollowerDelayProbe;
import io.serviceregistry.node.replica.LogFeedFollower;
import io.serviceregistry.node.replica.RelayedConsumerReports;
import io.serviceregistry.node.replica.ReplicaConsensusView;
import io.serviceregistry.node.replica.ReplicaMembershipControl;
import io.serviceregistry.node.replica.ReplicaReporter;
import io.serviceregistry.node.replica.VoterTracker;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components that only a read replica has: it follows the log of one voter, and reports to all of them. */
final class ReplicaComponents implements RoleComponents {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaComponents.class);

    /** Each read round costs the leader a call to a follower. This bounds the load that the reads of one replica cause. */
    private static final Duration MIN_READ_INTERVAL = Duration.ofMillis(20);

    /** The number of checks between two log lines about a replica that is not ready. */
    private static final int CHECKS_PER_WARNING = 15;

    private final NodeResources resources;
    private final FollowedCluster cluster;
    private final PeerGrpcClient peers;
    private final VoterTracker voters;
    private final ReplicaConsensusView consensus;
    private final LogFeedFollower follower;
    private final ReplicaReporter reporter;
    private final VoterExitDetector exits;
    private final RegistryEngine engine;
    private final Thread applyThread;
    private final Set<String> hostAddresses = ProbeAddressFilter.localAddresses();
    private boolean reporting = true; // guarded by this
    private int unreadyChecks;

    ReplicaComponents(NodeResources resources, String clusterId, ClusterLineage lineage) {
        this.resources = resources;
        NodeConfig config = resources.config;
        String id = config.self().id();
        LogApplier applier = resources.state.applier();
        this.cluster = new FollowedCluster(
                new ClusterConfig(
                        clusterId, config.cluster().members(), config.cluster().configuredId()),
                lineage);
        this.peers = cluster.newClient(id, resources.tls, resources.clock);
        this.voters = new VoterTracker(cluster, resources.faults, resources.clock);
        this.exits = new VoterExitDetector(
                cluster.newClient(id, resources.tls, resources.clock), voters::isInContact, voters::onOrderlyClose);
        this.consensus = new ReplicaConsensusView(id, cluster, voters, resources.state.views(), applier);
        this.follower = new LogFeedFollower(peers, voters, consensus, applier, resources.faults, new SecureRandom());
        FollowerDelayProbe delays = new FollowerDelayProbe(peers, voters, resources.threads.timer());
        this.reporter = new ReplicaReporter(
                cluster,
                peers,
                voters,
                () -> {
                    consensus.checkLeader();
                    delays.onReport();
                },
                range -> CompletableFuture.supplyAsync(
                        () -> resources.auth.consumers().report(id, range), resources.threads.rpc()));
        this.engine =
                resources.newEngine(new AbsentLog(), consensus, peers, IntUnaryOperator.identity(), UpgradeBackup.NONE);
        engine.barrier().limitRate(MIN_READ_INTERVAL);
        this.applyThread = NodeThreads.named(config.node().id() + "-apply").newThread(follower);
    }

    @Override
    public ConsensusView consensus() {
        return consensus;
    }

    @Override
    public ClusterTopology roster() {
        return cluster;
    }

    @Override
    public PeerGrpcClient peers() {
        return peers;
    }

    @Override
    public RegistryEngine engine() {
        return engine;
    }

    @Override
    public ReadBarrier clientBarrier() {
        return engine.barrier();
    }

    @Override
    public ReplicaMembershipControl control() {
        return new ReplicaMembershipControl(cluster);
    }

    @Override
    public RoleConditions conditions() {
        return new ReplicaConditions(follower, voters);
    }

    @Override
    public ConsumerLister.PeerReports consumers() {
        return new RelayedConsumerReports(peers, voters);
    }

    @Override
    public CompletableFuture<Void> finalizeUpgrade() {
        return control().reject();
    }

    @Override
    public CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout) {
        return peers.statusOf(nodeId, timeout);
    }

    @Override
    public List<ProtocolServer> newServers(NodeComponents node) {
        return List.of();
    }

    @Override
    public void bindMetrics(NodeMetrics metrics) {
        metrics.gauge(MetricDefinition.IS_REPLICA, () -> 1);
    }

    @Override
    public void start(NodeComponents node, BooleanSupplier stopping) {
        applyThread.start();
        node.threads
                .timer()
                .scheduleWithFixedDelay(
                        () -> report(node), 0, ReplicaReporter.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        node.threads.watchdog().scheduleWithFixedDelay(() -> check(node), 1, 1, TimeUnit.SECONDS);
    }

    /** Ends the reports, which would list this replica again after it has announced its shutdown. */
    @Override
    public synchronized CompletableFuture<Void> prepareToStop(Duration timeout) {
        reporting = false;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() throws InterruptedException {
        applyThread.interrupt();
        applyThread.join();
        exits.close();
        peers.close();
    }

    private synchronized void report(NodeComponents node) {
        if (!reporting) {
            return;
        }
        cluster.members().forEach(voter -> exits.watch(voter.id()));
        boolean announced = voters.isAnnounced();
        NodeHealth own = node.self.health();
        NodeAddresses addresses = node.config.self().addresses();
        OptionalLong age = engine.barrier().ageMillis();
        // The response to this report makes the replica ready. Reporting it as not ready would suspend lease expiry at
        // every first start.
        boolean ready = own.acceptsTraffic() || (age.isPresent() && !announced);
        // Each voter calculates the lag.
        ReplicaStatus.Builder status = ReplicaStatus.newBuilder()
                .setNodeId(own.nodeId())
                .setGrpcAddress(addresses.text(PortType.GRPC))
                .setHttpAddress(addresses.text(PortType.HTTP))
                .setVersion(NodeVersion.CURRENT)
                .setReady(ready)
                .setNotReadyReason(ready ? "" : own.notReadyReason())
                .setSourceId(follower.sourceId())
                .setLogIndex(engine.state().views().current().image().logIndex())
                .setConnections(node.quotas.clients().served())
                .setWatches(engine.state().watches().open());
        age.ifPresent(status::setAgeMillis);
        reporter.tick(status.build(), hostAddresses);
    }

    /** Exits after a divergence, because a restart repairs it. If the voters have no majority for any state, the replica waits with them. */
    private void check(NodeComponents node) {
        node.stalls.check();
        engine.state()
                .verifier()
                .divergence()
                .filter(mismatch -> mismatch.majorityDigest() != null)
                .ifPresent(mismatch -> resources.faults.onFault(
                        FaultKind.REPLICA_REJECTED,
                        "this replica's state differs from that of the voters at log index " + mismatch.logIndex(),
                        null));
        NodeHealth own = node.self.health();
        // LeaderLossLogger reports a replica that has no leader.
        unreadyChecks = own.acceptsTraffic() || own.leaderId().isEmpty() ? 0 : unreadyChecks + 1;
        if (unreadyChecks == CHECKS_PER_WARNING) {
            unreadyChecks = 0;
            LOG.warn("This replica is not ready: {}", own.notReadyReason());
        }
    }
}
