package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.api.cluster.NodeStatusReport;
import io.serviceregistry.node.api.cluster.OverloadTracker;
import io.serviceregistry.node.api.cluster.ReadinessPolicy;
import io.serviceregistry.node.api.cluster.StaleReadPolicy;
import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.BlockingReader;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RemoteLinkChecker;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.consistency.Quarantine;
import io.serviceregistry.node.consistency.UpgradeFinalizer;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.engine.DataLimitProposer;
import io.serviceregistry.node.engine.EngineSettings;
import io.serviceregistry.node.engine.EngineThreads;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.fault.FaultHandler;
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
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.AddressGossipGrpcClient;
import io.serviceregistry.node.peer.CoalescedPeerStatus;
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
import io.serviceregistry.node.raft.ThreadWatchdog;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replication.LeaderReachabilityMonitor;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.watch.WatchHub;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates the components of a node and connects them. Starts none of them, and creates no server for clients. */
final class NodeComponents {
    final NodeConfig config;
    final NodeTls tls;
    final AuthServices auth;
    final FaultHandler faults;
    final DataDirectory directory;
    final NodeThreads threads;
    final RatisNode raft;
    final LogRepairMonitor repair;
    final DiskMonitor diskMonitor;
    final ThreadWatchdog stalls;
    final AddressBook addressBook;
    final ClusterTopology roster;
    final AddressGossip addresses;
    final MemberRemovalDetector removal;
    final PeerGrpcClient peers;
    final LeaderReachabilityMonitor reachability;
    final RegistryEngine engine;
    final HealthCheckCoordinator checks;
    final Quarantine quarantine;
    final ReadinessPolicy readiness;
    final NodeStatusProvider self;
    final ClusterEventLog eventLog;
    final OverloadTracker overloads;
    final AdmissionControl admission;
    final ResponseMemoryPool responses;
    final ProtocolServer peerServer;
    final Clock clock;
    final PortQuotas quotas;
    final ConsistentViewProvider reads;
    final MirrorWiring federation;
    final MirrorSet mirrors;
    private final MembershipChanger control;
    private final UpgradeFinalizer finalizer;
    final LocalMembership membership;
    final IdentityMonitor identities;
    final FormerAddresses formerAddresses;

    NodeComponents(
            NodeConfig config,
            NodeTls tls,
            AuthServices auth,
            FaultHandler faults,
            DataDirectory directory,
            LocalMembership membership,
            IdentityMonitor identities,
            SnapshotPreload preload,
            NodeTestHooks hooks)
            throws IOException, StartException {
        this.config = config;
        this.tls = tls;
        this.auth = auth;
        this.faults = faults;
        this.directory = directory;
        this.membership = membership;
        this.identities = identities;
        OriginSource origin =
                new OriginSource(config.cluster().id(), config.node().id(), identities.identity());
        this.threads = NodeThreads.create(config.node().id(), faults);
        this.clock = new SystemClock();
        this.quotas = hooks.quotas(config, clock);
        EngineSettings settings = ComponentSettingsMapper.engine(config, hooks.supportedLevel());
        EngineThreads engineThreads = threads.forEngine();
        AppliedState state = new AppliedState(settings, engineThreads, this::onConsistencyResult);
        ViewPublisher views = state.views();
        this.federation = new MirrorWiring(config, tls, directory.mirrors(), views::current, threads, clock);
        this.mirrors = federation.mirrors();
        state.feed().subscribe(federation, Runnable::run);
        this.quarantine = new Quarantine(
                views,
                divergence -> WatchOperations.onConsistencyCheck(state.watches(), divergence),
                threads.completions());
        this.addressBook = new AddressBook(config.node().id(), directory.addresses(threads.snapshot()));
        addressBook.announce(config.node().id(), config.self().addresses());
        this.raft = hooks.raft(
                ComponentSettingsMapper.raft(config, membership, directory.raft()),
                new RaftDependencies(
                        state.applier(),
                        faults,
                        this::raftAddressOf,
                        tls,
                        identities.identity(),
                        quotas.raft(),
                        clock,
                        threads.timer(),
                        threads.snapshot(),
                        threads.raftRequests(),
                        preload));
        this.diskMonitor = new DiskMonitor(
                raft.disk(), config.disk().slowAfter(), config.disk().failedAfter(), faults, clock, threads.disk());
        quarantine.attach(raft.consensus(), raft);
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
        this.reachability = new LeaderReachabilityMonitor(raft.consensus(), peers, raft::transferLeadership);
        HomeConfirmationTask homes = new HomeConfirmationTask(federation, roster, clock);
        long dataBytes = ComponentSettingsMapper.supportedDataBytes(
                config, Runtime.getRuntime().maxMemory());
        DataLimitProposer dataLimit =
                new DataLimitProposer(dataBytes, raft.consensus(), peers::supportedDataBytes, clock);
        this.engine = new RegistryEngine(
                settings,
                state,
                hooks.replicator(raft, views),
                raft.consensus(),
                peers,
                clock,
                engineThreads,
                homes,
                dataLimit);
        this.repair = new LogRepairMonitor(raft, engine.writes(), views, threads.snapshot(), faults);
        this.checks = new HealthCheckCoordinator(
                config,
                roster,
                engine,
                new HealthCheckGrpcClient(roster, origin, tls, clock),
                hooks::probeAddressRule,
                clock,
                threads.checks());
        state.feed().subscribe(checks, threads.checks());
        ThreadPoolExecutor completions = threads.completions();
        this.stalls = new ThreadWatchdog(() -> diskMonitor.slowMillis().isPresent())
                .watch("propose", engine.writes()::rounds, () -> true)
                .watch("apply", raft.consensus()::appliedIndex, raft::hasEntriesToApply)
                .watch(
                        "completion",
                        completions::getCompletedTaskCount,
                        () -> !completions.getQueue().isEmpty());
        NodeConditions conditions = new NodeConditions(
                raft, diskMonitor, stalls, quotas.clients().reconnects().shedding(), engine);
        Duration electionTimeout = config.raft().electionTimeoutMax();
        StaleReadPolicy staleReads = new StaleReadPolicy(
                raft.storedEntries(), raft.consensus(), views, electionTimeout, clock, threads.disk());
        this.readiness = new ReadinessPolicy(conditions, staleReads, electionTimeout, clock);
        this.self = new NodeStatusProvider(
                NodeVersion.CURRENT,
                config.consul().findAddress(config.self()).map(Object::toString).orElse(""),
                settings.levels(),
                dataBytes,
                raft.consensus(),
                conditions,
                engine,
                readiness,
                tls::status,
                auth,
                homes::failures,
                clock);
        quotas.clients().backlog().attach(threads.forClientCalls(), readiness::isStarting);
        this.eventLog = new ClusterEventLog(self::status, this::peerIds, raft::isInContact, peers, clock);
        quotas.clients()
                .reconnects()
                .attach(
                        config.self().clientAddresses(),
                        electionTimeout,
                        conditions::leaderlessSinceNanos,
                        eventLog::othersMayHaveQuorum);
        this.reads = new ConsistentViewProvider(
                hooks.readBarrier(raft, views, engine.barrier()), views, self, threads.timer());
        this.admission = new AdmissionControl(readiness, auth, views, engine.barrier(), hooks::onAdmission);
        this.responses = ComponentSettingsMapper.responseBudget(threads.rpc(), clock);
        this.control =
                new MembershipChanger(roster, raft.consensus(), raft, peers, membership, dialler, addressBook, views);
        this.finalizer = new UpgradeFinalizer(hooks.supportedLevel(), raft.consensus(), peers, engine.writes(), views);
        this.overloads = new OverloadTracker(raft.consensus(), eventLog::isReady, engine.writes()::onOverload, clock);
        this.peerServer = new PeerServer(
                origin,
                ListenerSettings.forPeers(config, tls, quotas),
                reachability::onCall,
                List.of(
                        new PeerGrpcService(
                                roster,
                                raft.consensus(),
                                engine.writes()::submitForwarded,
                                engine.readIndexes()::readIndex,
                                state.digests()::at,
                                self::status,
                                eventLog::onStopping,
                                overloads::onReport),
                        new HealthCheckGrpcService(roster, checks),
                        new PeerConsumerGrpcService(origin, auth.consumers(), threads.rpc()),
                        new DiskReplacementGrpcService(
                                roster.id(),
                                new DiskReplacementHandler(
                                        control, config.membership().autoReplace())),
                        new MembershipGrpcService(
                                origin,
                                false,
                                membership,
                                this::votersIfLeading,
                                addresses::onRequest,
                                new MembershipClient.Capabilities(hooks.supportedLevel(), dataBytes))));
    }

    boolean isReady() {
        return self.status().ready();
    }

    /** Creates the API operations. Called while Raft starts, so that loading their classes does not delay the election. */
    ApiOperations apiOperations() {
        ViewPublisher views = engine.state().views();
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                engine.writes(),
                views,
                new RequestIdGenerator(config.node().id(), new SecureRandom(), views),
                admission);
        BlockingReader blockingReads = new BlockingReader(
                reads, admission, views, engine.state().topicWaiters(), clock, threads.timer(), threads.completions());
        WatchHub hub = engine.state().watches();
        DiscoveryOperations discovery = new DiscoveryOperations(
                roster.id(),
                new LocalCatalogSource(reads, admission, engine.state().feed(), hub));
        WatchOperations watches = new WatchOperations(roster.id(), reads, admission, hub);
        return new ApiOperations(
                new RegistrationOperations(submissions, engine.renewals()::renew, admission),
                discovery,
                watches,
                new ConsumerLister(roster, config.node().id(), admission, peers::consumersOf, threads.rpc()),
                new AdminOperations(
                        roster,
                        raft.consensus(),
                        self::status,
                        new CoalescedPeerStatus(this::statusOf, threads.timer(), threads.rpc()),
                        eventLog,
                        control,
                        finalizer::finalizeUpgrade,
                        submissions,
                        admission,
                        threads.rpc(),
                        threads.timer()),
                new StatusOverrideLister(roster.id(), reads, admission),
                new TrafficOperations(reads, admission, submissions, threads.rpc()),
                new BackupOperations(NodeVersion.CURRENT, reads, admission, clock),
                new NamespaceLister(roster.id(), reads, admission),
                new RecentChangesReader(
                        roster.id(), reads, admission, engine.state().watches().history()),
                new GrantOperations(roster.id(), auth, reads, submissions, admission),
                new ServiceHistoryReader(roster.id(), reads, admission, threads.rpc(), clock),
                new LockOperations(roster.id(), submissions, blockingReads),
                new KeyValueOperations(roster.id(), config.kv().enabled(), submissions, blockingReads),
                new RemoteOperations(
                        roster,
                        config.consul().datacenter(),
                        mirrors::status,
                        new RemoteLinkChecker(mirrors::check, federation::checkMove, threads.timer()),
                        reads,
                        submissions,
                        admission),
                new FederationOperations(
                        roster.id(),
                        config.cluster().configuredId(),
                        discovery,
                        watches,
                        new AuthorizedCatalogReader(reads, admission),
                        hub,
                        mirrors,
                        clock));
    }

    /** Returns the status of another member. A rejected node responds to no status request, so its status is only the rejection. */
    private CompletableFuture<NodeStatusReport> statusOf(String nodeId, Duration timeout) {
        return identities
                .findRejectionOf(nodeId)
                .map(reason -> CompletableFuture.completedFuture(
                        NodeStatusReport.notJoined(nodeId, "", reason, 0, tls.status())))
                .orElseGet(() -> peers.statusOf(nodeId, timeout));
    }

    private Collection<String> votersIfLeading() {
        return raft.consensus().isLeaderReady()
                ? raft.consensus().committedVoters().orElse(Collections.emptySortedSet())
                : List.of();
    }

    private Optional<String> raftAddressOf(String nodeId) {
        return addressBook.find(nodeId).map(addresses -> addresses.text(PortType.RAFT));
    }

    private void onConsistencyResult(Optional<DigestMismatch> divergence) {
        quarantine.onDivergenceChange(divergence);
    }

    List<String> peerIds() {
        return roster.members().stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(config.node().id()))
                .toList();
    }
}
