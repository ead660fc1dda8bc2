package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.cluster.ClusterControl;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.api.cluster.StaleReadPolicy;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.boot.threads.RenewalTicker;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.consistency.Quarantine;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.health.HealthCheckCoordinator;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.MembershipChanger;
import io.serviceregistry.node.membership.MembershipClient;
import io.serviceregistry.node.membership.RaftTopology;
import io.serviceregistry.node.membership.RemovalDetector;
import io.serviceregistry.node.membership.ReplacementHandler;
import io.serviceregistry.node.membership.address.AddressBook;
import io.serviceregistry.node.membership.address.AddressGossip;
import io.serviceregistry.node.membership.address.GossipedTopology;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.PortListener;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.AddressGrpcClient;
import io.serviceregistry.node.peer.HealthCheckGrpcClient;
import io.serviceregistry.node.peer.HealthCheckGrpcService;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.peer.PeerGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.peer.ReplacementGrpcService;
import io.serviceregistry.node.protocol.common.ProtocolServer;
import io.serviceregistry.node.raft.LogRepair;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftMemberMonitor;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replica.ReplicaSettings;
import io.serviceregistry.node.replica.ReplicaState;
import io.serviceregistry.node.replica.ReplicaThreads;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node of the cluster. Creates its components, starts them in order, and stops them in reverse order. */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final Duration TICK_PERIOD = Duration.ofSeconds(1);
    private static final Duration ADDRESSES_PERIOD = Duration.ofSeconds(1);
    private static final Duration WATCHDOG_PERIOD = Duration.ofSeconds(1);

    /** Timeout for closing a server whose requests have already been drained. */
    private static final Duration SERVER_CLOSE_TIMEOUT = Duration.ofMillis(500);

    private final NodeConfig config;
    private final NodeTls tls;
    private final AuthServices auth;
    private final FaultHandler faults;
    private final DataDirectory directory;
    private final NodeThreads threads;
    private final RatisNode raft;
    private final LogRepair repair;
    private final DiskMonitor diskMonitor;
    private final AddressBook addressBook;
    private final ClusterTopology roster;
    private final AddressGossip addresses;
    private final RemovalDetector removal;
    private final PeerGrpcClient peers;
    private final Replica replica;
    private final HealthCheckCoordinator checks;
    private final Quarantine quarantine;
    private final NodeStatusProvider self;
    private final ClusterEventLog eventLog;
    private final AdmissionControl admission;
    private final ResponseMemoryPool responses;
    private final ProtocolServer peerServer;
    private final Supplier<ClientServers> clientServers;
    private final List<ProtocolServer> doors = new CopyOnWriteArrayList<>();
    private final FutureTask<Optional<String>> stop = new FutureTask<>(this::stopComponents);
    private volatile @Nullable NodeMetrics metrics;
    private volatile boolean stopping;
    private volatile boolean proposing = true;

    /** Creates the components that Raft needs. {@link #startComponents} creates the client APIs later, while Raft starts. */
    Node(
            NodeConfig config,
            NodeTls tls,
            AuthServices auth,
            FaultHandler faults,
            DataDirectory directory,
            LocalMembership membership,
            SnapshotPreload preload,
            NodeTestHooks hooks)
            throws IOException, StartException {
        this.config = config;
        this.tls = tls;
        this.auth = auth;
        this.faults = faults;
        this.directory = directory;
        this.threads = NodeThreads.create(config.node().id(), faults);
        Clock clock = new SystemClock();
        PortQuotas quotas = hooks.quotas(config, clock);
        ReplicaSettings settings = ComponentSettings.replica(config, hooks.supportedLevel());
        ReplicaThreads replicaThreads = threads.forReplica();
        ReplicaState state = new ReplicaState(settings, replicaThreads, this::onConsistencyResult);
        ViewPublisher views = state.views();
        this.quarantine = new Quarantine(
                views,
                divergence -> WatchOperations.onConsistencyCheck(state.watches(), divergence),
                threads.completions());
        this.addressBook = new AddressBook(config.node().id(), directory.addresses(threads.snapshot()));
        addressBook.announce(config.node().id(), config.self().addresses());
        this.raft = hooks.raft(
                ComponentSettings.raft(config, membership.phase(), directory.raft()),
                new RaftDependencies(
                        state.applier(),
                        faults,
                        this::raftAddressOf,
                        tls,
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
                List.of(roster, logged, config.cluster()),
                addressBook,
                new AddressGrpcClient(config.cluster().id(), config.node().id(), tls, clock),
                raft::onAddressChange);
        MembershipClient.Factory dialler = nodes ->
                new MembershipGrpcClient(config.cluster().id(), config.node().id(), nodes, tls, clock);
        this.removal = new RemovalDetector(config.node().id(), roster, config.cluster(), membership, dialler);
        this.peers = PeerGrpcClient.of(roster, config.node().id(), tls, clock);
        this.replica = new Replica(
                settings, state, hooks.replicator(raft, views), raft.consensus(), peers, clock, replicaThreads);
        this.repair = new LogRepair(raft, replica.writes(), views, threads.snapshot(), faults);
        this.checks = new HealthCheckCoordinator(
                config,
                roster,
                replica,
                new HealthCheckGrpcClient(roster, config.node().id(), tls, clock),
                hooks::probeAddressRule,
                clock,
                threads.checks());
        state.feed().subscribe(checks, threads.checks());
        this.self = new NodeStatusProvider(
                NodeVersion.CURRENT,
                hooks.supportedLevel(),
                raft.consensus(),
                new StorageStatus(raft, diskMonitor),
                replica,
                new StaleReadPolicy(
                        raft.storedEntries(),
                        raft.consensus(),
                        views,
                        config.raft().electionTimeoutMax(),
                        clock,
                        threads.disk()),
                tls::status,
                auth,
                clock);
        this.eventLog = new ClusterEventLog(self::status, this::peerIds, raft::isInContact, peers, clock);
        ConsistentViewProvider reads = new ConsistentViewProvider(
                hooks.readBarrier(raft, views, replica.barrier()), views, self, threads.timer());
        this.admission = new AdmissionControl(self, auth, views, replica.barrier(), hooks::onAdmission);
        this.responses = ComponentSettings.responseBudget(threads.rpc(), clock);
        MembershipChanger control =
                new MembershipChanger(roster, raft.consensus(), raft, peers, membership, dialler, addressBook, views);
        this.peerServer = new PeerServer(
                config.node().id(),
                PortListener.forPeers(config, tls, quotas),
                List.of(
                        new PeerGrpcService(
                                roster,
                                raft.consensus(),
                                replica.writes()::submitForwarded,
                                replica.readIndexes()::readIndex,
                                state.digests()::at,
                                self::status),
                        new HealthCheckGrpcService(roster, checks),
                        new ReplacementGrpcService(
                                roster.id(),
                                new ReplacementHandler(
                                        control, config.membership().autoReplace())),
                        new MembershipGrpcService(
                                roster.id(),
                                membership,
                                this::votersIfLeading,
                                addresses::onRequest,
                                hooks.supportedLevel())));
        this.clientServers = () -> new ClientServers(
                config,
                tls,
                quotas,
                roster,
                raft.consensus(),
                apiOperations(reads, control, clock),
                admission,
                responses,
                bindMetrics(quotas, reads, clock),
                clock,
                threads);
    }

    private NodeMetrics bindMetrics(PortQuotas quotas, ConsistentViewProvider reads, Clock clock) {
        NodeMetrics bound = new NodeMetrics();
        metrics = bound;
        ViewPublisher views = replica.state().views();
        NodeMetricsBinder meters = new NodeMetricsBinder(bound);
        meters.bindStatus(self::status);
        meters.bindTls(tls, clock);
        meters.bindPorts(quotas);
        meters.bindRaft(raft, views);
        meters.bindRepairs(directory.repairs(), raft.repairs());
        meters.bindReplica(replica);
        meters.bindChecks(checks.counts());
        meters.bindReads(reads, replica.barrier());
        meters.bindAccess(auth, admission, views);
        meters.bindResponses(responses);
        return bound;
    }

    /** Provides the storage fields of the node's status. */
    private record StorageStatus(RatisNode raft, DiskMonitor diskMonitor) implements NodeStatusProvider.StorageStatus {
        @Override
        public boolean isAlive() {
            return raft.isAlive();
        }

        @Override
        public boolean isRepairing() {
            return raft.isRepairing();
        }

        @Override
        public long snapshotIndex() {
            return raft.snapshotIndex();
        }

        @Override
        public OptionalLong slowMillis() {
            return diskMonitor.slowMillis();
        }
    }

    private ApiOperations apiOperations(ConsistentViewProvider reads, ClusterControl control, Clock clock) {
        ViewPublisher views = replica.state().views();
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                replica.writes(),
                views,
                new RequestIdGenerator(config.node().id(), new SecureRandom(), views),
                admission);
        return new ApiOperations(
                new RegistrationOperations(submissions, replica.renewals()::renew, admission),
                new DiscoveryOperations(
                        roster.id(),
                        new LocalCatalogSource(
                                reads,
                                admission,
                                replica.state().feed(),
                                replica.state().watches())),
                new WatchOperations(
                        roster.id(), reads, admission, replica.state().watches()),
                new AdminOperations(
                        roster,
                        raft.consensus(),
                        self::status,
                        peers,
                        eventLog,
                        control,
                        submissions,
                        admission,
                        threads.timer()),
                new StatusOverrideLister(roster.id(), reads, admission),
                new BackupOperations(NodeVersion.CURRENT, reads, admission, clock),
                new NamespaceLister(roster.id(), reads, admission),
                new RecentChangesReader(
                        roster.id(), reads, admission, replica.state().watches().history()),
                new GrantOperations(roster.id(), auth, reads, submissions, admission),
                new ServiceHistoryReader(roster.id(), reads, admission));
    }

    private Collection<String> votersIfLeading() {
        return raft.consensus().isLeaderReady()
                ? raft.consensus().committedVoters().orElse(Collections.emptySortedSet())
                : List.of();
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
        return new NodeStartup(config, faults, hooks).run();
    }

    /**
     * Starts Raft on another thread, and meanwhile the servers: peer, gRPC, then the others. The election and the log replay overlap with
     * building the servers, and liveness probes succeed while a large state is loading.
     */
    void startComponents() throws IOException, PortInUseException {
        auth.start(config.tls().reloadEvery(), threads.certificates(), threads.issuer(), threads.audit());
        RenewalTicker.start(replica.renewals(), config.lease().tick(), new SystemClock(), threads.renewal());
        CompletableFuture<Void> member = CompletableFuture.runAsync(
                this::startRaft, NodeThreads.threadPerTask(config.node().id() + "-start"));
        try {
            open(peerServer);
            clientServers.get().startAll(this::open);
        } finally {
            member.exceptionally(failure -> null).join(); // Ratis must not be closed while it is starting.
        }
        member.join();
        if (config.backup().dir().isPresent()) {
            new ScheduledBackups(config, roster, replica)
                    .start(removal.membership(), Objects.requireNonNull(metrics), threads.scheduledBackups());
        }
        LOG.info(
                "Node {} of cluster {} is listening: gRPC {}, HTTP {}, peer {}, Raft {}",
                config.node().id(),
                config.cluster().id(),
                config.self().grpc(),
                config.self().http().map(Object::toString).orElse("none"),
                config.self().peer(),
                config.self().raft());
    }

    private void open(ProtocolServer server) throws IOException, PortInUseException {
        try {
            server.start();
        } finally {
            doors.add(server); // A server that failed to start may still have threads to stop.
        }
        publishReadiness();
    }

    private void startRaft() {
        try {
            raft.start();
            directory.markLogCreated();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread proposer = NodeThreads.named(config.node().id() + "-propose").newThread(this::propose);
        proposer.start();
        threads.timer().scheduleAtFixedRate(this::periodicTick, 0, TICK_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        threads.timer().scheduleWithFixedDelay(addresses, 0, ADDRESSES_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        long diskTickNanos = DiskMonitor.TICK.toNanos();
        threads.timer().scheduleWithFixedDelay(diskMonitor::tick, diskTickNanos, diskTickNanos, TimeUnit.NANOSECONDS);
        long reloadNanos = config.tls().reloadEvery().toNanos();
        threads.certificates().scheduleWithFixedDelay(tls::reload, reloadNanos, reloadNanos, TimeUnit.NANOSECONDS);
        startWatchdog();
        if (removal.membership().isReplacing()) {
            new ReplacementPoller(config, removal.membership(), raft.consensus(), this::isReady, threads).start(tls);
        }
    }

    private Optional<String> raftAddressOf(String nodeId) {
        return addressBook.find(nodeId).map(addresses -> addresses.text(PortType.RAFT));
    }

    private void onConsistencyResult(Optional<DigestMismatch> divergence) {
        quarantine.onDivergenceChange(divergence);
    }

    private void startWatchdog() {
        RaftMemberMonitor watch =
                new RaftMemberMonitor(raft, peers, this::peerIds, removal::checkRemoved, faults, () -> stopping);
        // Uses a fixed delay, because a fixed rate would run the missed checks in a burst after a pause of the process.
        threads.watchdog()
                .scheduleWithFixedDelay(
                        watch, WATCHDOG_PERIOD.toMillis(), WATCHDOG_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<String> peerIds() {
        return roster.members().stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(config.node().id()))
                .toList();
    }

    private void propose() {
        try {
            while (proposing) {
                replica.writes().runOrWait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "the proposer thread failed", e);
        }
    }

    /** Runs once a second: ticks the components, refreshes the view with a read barrier, and publishes the node's readiness. */
    private void periodicTick() {
        quarantine.enforce();
        repair.tick();
        replica.state().watches().tick();
        self.tick();
        eventLog.tick();
        checks.tick();
        threads.completions().execute(responses::tick);
        publishReadiness();
        var unused = replica.barrier()
                .await(TICK_PERIOD.multipliedBy(2))
                .whenComplete((view, failure) -> publishReadiness());
    }

    private synchronized void publishReadiness() {
        boolean ready = self.status().ready();
        doors.forEach(server -> server.setServing(ready));
    }

    /** Returns true if this node can serve requests: it has caught up since it started, and has a known leader. */
    public boolean isReady() {
        return self.status().ready();
    }

    /** Returns the feature level of this node's replicated state. */
    int featureLevel() {
        return replica.state().views().current().image().featureLevel();
    }

    /**
     * Stops the node gracefully: rejects new requests, drains those in flight, transfers leadership and closes all components. Thread-safe:
     * the first caller stops the node, and other callers wait for it.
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
            return new NodeShutdown(config.node().id(), config.stop(), roster, raft, admission, doors)
                    .run(this::closeComponents);
        } finally {
            threads.shutdownNow();
            Optional.ofNullable(metrics).ifPresent(NodeMetrics::close);
            NodeStartup.closeQuietly(directory);
        }
    }

    private void closeComponents() throws InterruptedException, IOException {
        replica.writes().stop();
        proposing = false;
        diskMonitor.stop();
        checks.close();
        for (ProtocolServer server : doors) {
            server.close(SERVER_CLOSE_TIMEOUT);
        }
        addresses.close();
        peers.close();
        raft.close();
        auth.audit().flush();
    }
}
