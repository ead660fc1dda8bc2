package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.backup.BackupScheduler;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.consistency.UpgradeFinalizer;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.engine.DataLimitProposer;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.health.HealthCheckCoordinator;
import io.serviceregistry.node.identity.FormerAddresses;
import io.serviceregistry.node.identity.IdentityMonitor;
import io.serviceregistry.node.membership.DiskReplacementHandler;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.MemberRemovalDetector;
import io.serviceregistry.node.membership.MembershipChanger;
import io.serviceregistry.node.membership.MembershipClient;
import io.serviceregistry.node.membership.RaftTopology;
import io.serviceregistry.node.membership.address.AddressBook;
import io.serviceregistry.node.membership.address.AddressGossip;
import io.serviceregistry.node.membership.address.GossipedTopology;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.AddressGossipGrpcClient;
import io.serviceregistry.node.peer.DiskReplacementGrpcService;
import io.serviceregistry.node.peer.HealthCheckGrpcClient;
import io.serviceregistry.node.peer.HealthCheckGrpcService;
import io.serviceregistry.node.peer.IdentityProbeGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.peer.PeerConsumerGrpcService;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.peer.PeerGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.raft.LogRepairMonitor;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replica.source.FeedSource;
import io.serviceregistry.node.replica.source.ReplicaConsumerQueries;
import io.serviceregistry.node.replica.source.ReplicaDirectory;
import io.serviceregistry.node.replica.source.ReplicaGrpcService;
import io.serviceregistry.node.replica.source.ReplicaLevelLimit;
import io.serviceregistry.node.replica.source.ReplicaWaitRecorder;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.LeaderReachabilityMonitor;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components that only a voter has: its Raft member, membership, identity, health checks and peer port. */
final class VoterComponents implements RoleComponents {
    private static final Logger LOG = LoggerFactory.getLogger(VoterComponents.class);

    final NodeResources resources;
    final LocalMembership membership;
    final IdentityMonitor identities;
    final RatisNode raft;
    final LogRepairMonitor repair;
    final DiskMonitor diskMonitor;
    final AddressGossip addresses;
    final FormerAddresses formerAddresses;
    final MemberRemovalDetector removal;
    final LeaderReachabilityMonitor reachability;
    final HealthCheckCoordinator checks;
    final ReplicaDirectory replicas;
    final PeerGrpcClient idlePeers;
    private final ReplicaConsumerQueries consumers;
    private final ReplicaLevelLimit replicaLevels;
    private final UpgradeFinalizer finalizer;
    private final OriginSource origin;
    private final AddressBook addressBook;
    private final ClusterTopology roster;
    private final PeerGrpcClient peers;
    private final RegistryEngine engine;
    private final MembershipChanger control;
    private final VoterConditions conditions;
    private final CompletableFuture<BackupScheduler> backups = new CompletableFuture<>();

    VoterComponents(
            NodeResources resources, LocalMembership membership, IdentityMonitor identities, SnapshotPreload preload)
            throws IOException, StartException {
        this.resources = resources;
        this.membership = membership;
        this.identities = identities;
        NodeConfig config = resources.config;
        NodeTls tls = resources.tls;
        NodeThreads threads = resources.threads;
        Clock clock = resources.clock;
        AppliedState state = resources.state;
        ViewPublisher views = state.views();
        this.origin = new OriginSource(config.cluster().id(), config.node().id(), identities.identity());
        this.addressBook = new AddressBook(config.node().id(), resources.directory.addresses(threads.snapshot()));
        addressBook.announce(config.node().id(), config.self().addresses());
        this.raft = resources.hooks.raft(
                ComponentSettingsMapper.raft(config, membership, resources.directory.raft()),
                new RaftDependencies(
                        state.applier(),
                        resources.faults,
                        this::raftAddressOf,
                        tls,
                        identities.identity(),
                        resources.quotas.raft(),
                        clock,
                        threads.timer(),
                        threads.snapshot(),
                        threads.raftRequests(),
                        preload));
        this.diskMonitor = new DiskMonitor(
                raft.disk(),
                config.disk().slowAfter(),
                config.disk().failedAfter(),
                resources.faults,
                clock,
                threads.disk());
        resources.quarantine.attach(raft.consensus(), raft);
        ClusterTopology logged = new RaftTopology(config.cluster(), raft::members);
        this.roster = new GossipedTopology(logged, addressBook);
        this.addresses = new AddressGossip(
                config.node().id(),
                List.of(roster, config.cluster()),
                addressBook,
                new AddressGossipGrpcClient(origin, tls, clock),
                raft::onAddressChange);
        OriginSource anonymous = OriginSource.unidentified(origin.clusterId(), origin.nodeId());
        this.formerAddresses = new FormerAddresses(
                identities.identity(), new IdentityProbeGrpcClient(config.cluster(), anonymous, tls, clock), clock);
        MembershipClient.Factory dialler = nodes -> new MembershipGrpcClient(origin, nodes, tls, clock);
        this.removal = new MemberRemovalDetector(config.node().id(), roster, config.cluster(), membership, dialler);
        this.peers = PeerGrpcClient.of(roster, origin, tls, clock);
        this.idlePeers = PeerGrpcClient.of(roster, origin, tls, clock);
        this.reachability = new LeaderReachabilityMonitor(raft.consensus(), peers, raft::transferLeadership);
        HomeConfirmationTask homes = new HomeConfirmationTask(resources.federation, roster, clock);
        DataLimitProposer dataLimit =
                new DataLimitProposer(resources.supportedDataBytes, raft.consensus(), peers::supportedDataBytes, clock);
        this.replicas = new ReplicaDirectory(
                config.replicas().minReady(), shortage -> engine().writes().suspendExpiry(shortage), clock);
        this.replicaLevels = new ReplicaLevelLimit(replicas, clock);
        this.engine = resources.newEngine(
                resources.hooks.replicator(raft, views),
                raft.consensus(),
                peers,
                replicaLevels::automaticLimit,
                this::backUpBefore,
                homes,
                dataLimit,
                new ReplicaWaitRecorder(replicas, clock));
        this.repair = new LogRepairMonitor(raft, engine.writes(), views, threads.snapshot(), resources.faults);
        this.consumers = new ReplicaConsumerQueries(replicas, peers::consumersOf);
        this.checks = new HealthCheckCoordinator(
                config,
                roster,
                replicas::addresses,
                engine,
                new HealthCheckGrpcClient(roster, origin, tls, clock),
                resources.hooks::probeAddressRule,
                clock,
                threads.checks());
        state.feed().subscribe(checks, threads.checks());
        this.control = new MembershipChanger(
                roster,
                raft.consensus(),
                raft,
                peers,
                membership,
                dialler,
                addressBook,
                views,
                () -> resources.hooks.identifiesDirectories() ? raft.consensus().commitIndex() : 0);
        this.conditions = new VoterConditions(raft, diskMonitor, homes, replicas);
        this.finalizer = new UpgradeFinalizer(
                resources.hooks.supportedLevel(),
                raft.consensus(),
                peers,
                replicaLevels::findObstacle,
                this::backUpBefore,
                engine.writes(),
                views);
    }

    @Override
    public ConsensusView consensus() {
        return raft.consensus();
    }

    @Override
    public ClusterTopology roster() {
        return roster;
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
        return resources.hooks.readBarrier(raft, engine.state().views(), engine.barrier());
    }

    @Override
    public ClusterMembershipControl control() {
        return control;
    }

    @Override
    public RoleConditions conditions() {
        return conditions;
    }

    @Override
    public ConsumerLister.PeerReports consumers() {
        return consumers;
    }

    @Override
    public CompletableFuture<Void> finalizeUpgrade() {
        return finalizer.finalizeUpgrade();
    }

    @Override
    public List<ProtocolServer> newServers(NodeComponents node) {
        FeedSource feeds = new FeedSource(
                roster,
                resources.hooks.bootstrapHash(membership.info().record()),
                raft.consensus(),
                raft.committedLog(),
                engine.state().views(),
                engine.barrier());
        Consumer<String> onStopping = node.eventLog::onStopping;
        return List.of(new PeerServer(
                origin,
                ListenerSettings.forPeers(node.config, node.tls, node.quotas),
                reachability::onCall,
                List.of(
                        new PeerGrpcService(
                                roster,
                                raft.consensus(),
                                engine.writes()::submitForwarded,
                                engine.readIndexes()::readIndex,
                                engine.state().digests()::at,
                                node.self::status,
                                onStopping.andThen(replicas::onStopping),
                                node.overloads::onReport),
                        new ReplicaGrpcService(feeds, replicas, consumers, node.self::status, node.threads.feeds()),
                        new HealthCheckGrpcService(roster, checks),
                        new PeerConsumerGrpcService(origin, node.auth.consumers(), node.threads.rpc()),
                        new DiskReplacementGrpcService(
                                roster.id(),
                                new DiskReplacementHandler(
                                        control, node.config.membership().autoReplace())),
                        new MembershipGrpcService(
                                origin,
                                false,
                                membership,
                                this::votersIfLeading,
                                addresses::onRequest,
                                new MembershipClient.Capabilities(
                                        resources.hooks.supportedLevel(), resources.supportedDataBytes)))));
    }

    @Override
    public void bindMetrics(NodeMetrics metrics) {
        new VoterMetricsBinder(metrics).bind(this);
    }

    @Override
    public void start(NodeComponents node, BooleanSupplier stopping) throws IOException {
        raft.start();
        resources.directory.markLogCreated();
        new VoterBackgroundTasks(this, node, stopping).start();
    }

    @Override
    public void onListening(NodeMetrics metrics) {
        replicaLevels.onListening();
        if (resources.config.backup().dir().isPresent()) {
            backups.complete(new BackupSchedulerWiring(resources.config, roster, engine)
                    .start(membership, metrics, resources.threads.scheduledBackups()));
        }
    }

    /** Takes a snapshot, so that the next start has fewer log entries to replay. */
    @Override
    public CompletableFuture<Void> prepareToStop(Duration timeout) {
        return raft.snapshotBeforeStop(timeout);
    }

    @Override
    public void transferLeadership(Duration timeout) {
        if (raft.consensus().role() != Role.LEADER || roster.members().size() == 1) {
            return;
        }

        boolean moved = raft.transferLeadership(Optional.empty(), timeout)
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        // If the transfer fails, the other nodes elect a leader after their election timeout.
        LOG.info("Leadership transfer {}", moved ? "succeeded" : "failed or timed out");
    }

    @Override
    public void stopTasks() {
        diskMonitor.stop();
        checks.close();
    }

    @Override
    public void close() throws IOException {
        addresses.close();
        formerAddresses.close();
        identities.close();
        idlePeers.close();
        peers.close();
        raft.close();
    }

    /** Returns the status of another member. A rejected node responds to no status request, so its status is only the rejection. */
    @Override
    public CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout) {
        return identities
                .findRejectionOf(nodeId)
                .map(reason -> CompletableFuture.completedFuture(
                        NodeStatusProvider.ofRejectedMember(nodeId, reason, resources.tls.status())))
                .orElseGet(() -> peers.statusOf(nodeId, timeout));
    }

    private CompletableFuture<Void> backUpBefore(int level) {
        return resources.config.backup().dir().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : backups.thenAcceptAsync(
                        schedule -> schedule.backUpBefore(level), resources.threads.scheduledBackups());
    }

    private Collection<String> votersIfLeading() {
        return raft.consensus().isLeaderReady()
                ? raft.consensus().committedVoters().orElse(Collections.emptySortedSet())
                : List.of();
    }

    private Optional<String> raftAddressOf(String nodeId) {
        return addressBook.find(nodeId).map(addresses -> addresses.text(PortType.RAFT));
    }
}
