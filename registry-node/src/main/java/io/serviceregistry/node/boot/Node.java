package io.serviceregistry.node.boot;

import io.serviceregistry.node.agreement.Divergence;
import io.serviceregistry.node.agreement.Quarantine;
import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.checks.ClusterChecks;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.directory.DataDirectory;
import io.serviceregistry.node.disk.DiskWatch;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.membership.AddressBook;
import io.serviceregistry.node.membership.AddressExchange;
import io.serviceregistry.node.membership.ClusterChanges;
import io.serviceregistry.node.membership.Introductions;
import io.serviceregistry.node.membership.LocatedMembers;
import io.serviceregistry.node.membership.MemberRoster;
import io.serviceregistry.node.membership.Membership;
import io.serviceregistry.node.membership.Removal;
import io.serviceregistry.node.membership.ReplacementHandler;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.peer.AddressGrpcClient;
import io.serviceregistry.node.peer.CheckerGrpcClient;
import io.serviceregistry.node.peer.CheckerGrpcService;
import io.serviceregistry.node.peer.MembershipGrpcClient;
import io.serviceregistry.node.peer.MembershipGrpcService;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.peer.PeerGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.peer.ReplacementGrpcService;
import io.serviceregistry.node.raft.LogRepair;
import io.serviceregistry.node.raft.NodeWatch;
import io.serviceregistry.node.raft.RaftSurroundings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.raft.SnapshotPreload;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replica.ReplicaSettings;
import io.serviceregistry.node.replica.ReplicaState;
import io.serviceregistry.node.replica.ReplicaThreads;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.Administration;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Backups;
import io.serviceregistry.node.service.ClusterControl;
import io.serviceregistry.node.service.ClusterDiary;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.Granting;
import io.serviceregistry.node.service.NamespaceList;
import io.serviceregistry.node.service.NodeSelf;
import io.serviceregistry.node.service.OverrideList;
import io.serviceregistry.node.service.PastChanges;
import io.serviceregistry.node.service.ReadConsistency;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.node.service.RequestIdentity;
import io.serviceregistry.node.service.ServiceHistory;
import io.serviceregistry.node.service.StaleReads;
import io.serviceregistry.node.service.Submissions;
import io.serviceregistry.node.service.UseCases;
import io.serviceregistry.node.service.Watches;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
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

    private static final Duration FRESHNESS_PERIOD = Duration.ofSeconds(1);
    private static final Duration ADDRESSES_PERIOD = Duration.ofSeconds(1);
    private static final Duration WATCH_PERIOD = Duration.ofSeconds(1);

    /** Timeout for closing a server whose requests have already been drained. */
    private static final Duration TO_CLOSE = Duration.ofMillis(500);

    private final NodeConfig config;
    private final Tls tls;
    private final Auth auth;
    private final FaultHandler faults;
    private final DataDirectory directory;
    private final NodeThreads threads;
    private final RatisNode raft;
    private final LogRepair repair;
    private final DiskWatch diskWatch;
    private final AddressBook book;
    private final Cluster roster;
    private final AddressExchange addresses;
    private final Removal removal;
    private final PeerGrpcClient peers;
    private final Replica replica;
    private final ClusterChecks checks;
    private final Quarantine quarantine;
    private final NodeSelf self;
    private final ClusterDiary diary;
    private final AdmissionControl gate;
    private final ResponseBudget responses;
    private final Door forNodes;
    private final Supplier<NodeDoors> forClients;
    private final List<Door> doors = new CopyOnWriteArrayList<>();
    private final FutureTask<Optional<String>> stop = new FutureTask<>(this::stopParts);
    private volatile @Nullable NodeMetrics metrics;
    private volatile boolean stopping;
    private volatile boolean proposing = true;

    /** Creates the components that Raft needs. {@link #startParts} creates the client APIs later, while Raft starts. */
    Node(
            NodeConfig config,
            Tls tls,
            Auth auth,
            FaultHandler faults,
            DataDirectory directory,
            Membership membership,
            SnapshotPreload preload,
            NodeParts parts)
            throws IOException, StartException {
        this.config = config;
        this.tls = tls;
        this.auth = auth;
        this.faults = faults;
        this.directory = directory;
        this.threads = NodeThreads.create(config.node().id(), faults);
        Clock clock = new SystemClock();
        Rooms rooms = parts.rooms(config, clock);
        ReplicaSettings settings = NodeSettings.replica(config, parts.supportedLevel());
        ReplicaThreads replicaThreads = threads.ofReplica();
        ReplicaState state = new ReplicaState(settings, replicaThreads, this::judged);
        Views views = state.views();
        this.quarantine = new Quarantine(views, found -> Watches.judged(state.watches(), found), threads.completions());
        this.book = new AddressBook(config.node().id(), directory.addresses(threads.snapshot()));
        book.say(config.node().id(), config.self().addresses());
        this.raft = parts.raft(
                NodeSettings.raft(config, membership.phase(), directory.raft()),
                new RaftSurroundings(
                        state.applier(),
                        faults,
                        this::movedTo,
                        tls,
                        rooms.raft(),
                        clock,
                        threads.timer(),
                        threads.snapshot(),
                        threads.requests(),
                        preload));
        this.diskWatch = new DiskWatch(
                raft.disk(), config.disk().slowAfter(), config.disk().failedAfter(), faults, clock, threads.disk());
        quarantine.guard(raft.consensus(), raft);
        Cluster logged = new MemberRoster(config.cluster(), raft::members);
        this.roster = new LocatedMembers(logged, book);
        this.addresses = new AddressExchange(
                config.node().id(),
                List.of(roster, logged, config.cluster()),
                book,
                new AddressGrpcClient(config.cluster().id(), config.node().id(), tls, clock),
                raft::membersMoved);
        Introductions.Dialler dialler = nodes ->
                new MembershipGrpcClient(config.cluster().id(), config.node().id(), nodes, tls, clock);
        this.removal = new Removal(config.node().id(), roster, config.cluster(), membership, dialler);
        this.peers = PeerGrpcClient.of(roster, config.node().id(), tls, clock);
        this.replica = new Replica(
                settings, state, parts.replicator(raft, views), raft.consensus(), peers, clock, replicaThreads);
        this.repair = new LogRepair(raft, replica.writes(), views, threads.snapshot(), faults);
        this.checks = new ClusterChecks(
                config,
                roster,
                replica,
                new CheckerGrpcClient(roster, config.node().id(), tls, clock),
                parts::reach,
                clock,
                threads.checks());
        state.tell(checks);
        this.self = new NodeSelf(
                Version.CURRENT,
                parts.supportedLevel(),
                raft.consensus(),
                new Storage(raft, diskWatch),
                replica,
                new StaleReads(
                        raft.storedEntries(),
                        raft.consensus(),
                        views,
                        config.raft().electionTimeoutMax(),
                        clock,
                        threads.disk()),
                tls::status,
                auth,
                clock);
        this.diary = new ClusterDiary(self::status, this::others, raft::isInContact, peers, clock);
        ReadConsistency reads =
                new ReadConsistency(parts.readBarrier(raft, views, replica.barrier()), views, self, threads.timer());
        this.gate = new AdmissionControl(self, auth, views, replica.barrier(), parts::atTheGate);
        this.responses = NodeSettings.responseBudget(threads.rpc(), clock);
        ClusterChanges control =
                new ClusterChanges(roster, raft.consensus(), raft, peers, membership, dialler, book, views);
        this.forNodes = new PeerServer(
                config.node().id(),
                Listener.forPeers(config, tls, rooms),
                List.of(
                        new PeerGrpcService(
                                roster,
                                raft.consensus(),
                                replica.writes()::submitForwarded,
                                replica.readIndexes()::readIndex,
                                state.notes()::at,
                                self::status),
                        new CheckerGrpcService(roster, checks),
                        new ReplacementGrpcService(
                                roster.id(),
                                new ReplacementHandler(
                                        control, config.membership().autoReplace())),
                        new MembershipGrpcService(
                                roster.id(),
                                membership,
                                this::votersIfLeading,
                                addresses::answer,
                                parts.supportedLevel())));
        this.forClients = () -> new NodeDoors(
                config,
                tls,
                rooms,
                roster,
                raft.consensus(),
                useCases(reads, control, clock),
                gate,
                responses,
                bindMetrics(rooms, reads, clock),
                clock,
                threads);
    }

    private NodeMetrics bindMetrics(Rooms rooms, ReadConsistency reads, Clock clock) {
        NodeMetrics bound = new NodeMetrics();
        metrics = bound;
        Views views = replica.state().views();
        NodeMeters meters = new NodeMeters(bound);
        meters.bindStatus(self::status);
        meters.bindTls(tls, clock);
        meters.bindRooms(rooms);
        meters.bindRaft(raft, views);
        meters.bindRepairs(directory.repairs(), raft.repairs());
        meters.bindReplica(replica);
        meters.bindChecks(checks.counts());
        meters.bindReads(reads, replica.barrier());
        meters.bindAccess(auth, gate, views);
        meters.bindResponses(responses);
        return bound;
    }

    /** Provides the storage fields of the node's status. */
    private record Storage(RatisNode raft, DiskWatch diskWatch) implements NodeSelf.Storage {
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
            return diskWatch.slowMillis();
        }
    }

    private UseCases useCases(ReadConsistency reads, ClusterControl control, Clock clock) {
        Views views = replica.state().views();
        Submissions submissions = new Submissions(
                replica.writes(), views, new RequestIdentity(config.node().id(), new SecureRandom(), views), gate);
        return new UseCases(
                new Registrations(submissions, replica.renewals()::renew, gate),
                new Discovery(roster.id(), reads, gate),
                new Watches(roster.id(), reads, gate, replica.state().watches()),
                new Administration(
                        roster,
                        raft.consensus(),
                        self::status,
                        peers,
                        diary,
                        control,
                        submissions,
                        gate,
                        threads.timer()),
                new OverrideList(roster.id(), reads, gate),
                new Backups(Version.CURRENT, reads, gate, clock),
                new NamespaceList(roster.id(), reads, gate),
                new PastChanges(
                        roster.id(), reads, gate, replica.state().watches().history()),
                new Granting(roster.id(), auth, reads, submissions, gate),
                new ServiceHistory(roster.id(), reads, gate));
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
        return start(config, faults, NodeParts.STANDARD);
    }

    /** Like {@link #start(NodeConfig, FaultHandler)}, with components that a test replaces. */
    static Node start(NodeConfig config, FaultHandler faults, NodeParts parts) throws StartException {
        return new NodeStart(config, faults, parts).run();
    }

    /**
     * Starts Raft on another thread, and meanwhile the servers: peer, gRPC, then the others. The election and the log replay overlap with
     * building the servers, and liveness probes succeed while a large state is loading.
     */
    void startParts() throws IOException, PortInUseException {
        auth.start(config.tls().reloadEvery(), threads.certificates(), threads.issuer(), threads.audit());
        RenewalTicks.drive(replica.renewals(), config.lease().tick(), new SystemClock(), threads.renewal());
        CompletableFuture<Void> member = CompletableFuture.runAsync(
                this::startMember, NodeThreads.once(config.node().id() + "-start"));
        try {
            open(forNodes);
            forClients.get().openAll(this::open);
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

    private void open(Door door) throws IOException, PortInUseException {
        try {
            door.start();
        } finally {
            doors.add(door); // A server that failed to start may still have threads to stop.
        }
        sayWhetherServing();
    }

    private void startMember() {
        try {
            raft.start();
            directory.markLogCreated();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread proposer = NodeThreads.named(config.node().id() + "-propose").newThread(this::propose);
        proposer.start();
        threads.timer().scheduleAtFixedRate(this::lookAround, 0, FRESHNESS_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        threads.timer().scheduleWithFixedDelay(addresses, 0, ADDRESSES_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        long diskTickNanos = DiskWatch.TICK.toNanos();
        threads.timer().scheduleWithFixedDelay(diskWatch::tick, diskTickNanos, diskTickNanos, TimeUnit.NANOSECONDS);
        long reloadNanos = config.tls().reloadEvery().toNanos();
        threads.certificates().scheduleWithFixedDelay(tls::reload, reloadNanos, reloadNanos, TimeUnit.NANOSECONDS);
        watchMember();
        if (removal.membership().isReplacing()) {
            new PendingReplacement(config, removal.membership(), raft.consensus(), this::isReady, threads).start(tls);
        }
    }

    private Optional<String> movedTo(String nodeId) {
        return book.find(nodeId).map(addresses -> addresses.text(Port.RAFT));
    }

    private void judged(Optional<Divergence> found) {
        quarantine.changed(found);
    }

    private void watchMember() {
        NodeWatch watch = new NodeWatch(raft, peers, this::others, removal::tookPlace, faults, () -> stopping);
        // Uses a fixed delay, because a fixed rate would run the missed checks in a burst after a pause of the process.
        threads.watchdog()
                .scheduleWithFixedDelay(watch, WATCH_PERIOD.toMillis(), WATCH_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<String> others() {
        return roster.members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(config.node().id()))
                .toList();
    }

    private void propose() {
        try {
            while (proposing) {
                replica.writes().turn();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "the proposer thread failed", e);
        }
    }

    /** Runs once a second: ticks the components, refreshes the view with a read barrier, and publishes the node's readiness. */
    private void lookAround() {
        quarantine.act();
        repair.tick();
        replica.state().watches().tick();
        self.tick();
        diary.tick();
        checks.tick();
        threads.completions().execute(responses::tick);
        sayWhetherServing();
        var unused = replica.barrier()
                .await(FRESHNESS_PERIOD.multipliedBy(2))
                .whenComplete((view, failure) -> sayWhetherServing());
    }

    private synchronized void sayWhetherServing() {
        boolean ready = self.status().ready();
        doors.forEach(door -> door.serving(ready));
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

    private Optional<String> stopParts() throws InterruptedException {
        stopping = true;
        try {
            return new NodeStop(config.node().id(), config.stop(), roster, raft, gate, doors).run(this::closeParts);
        } finally {
            threads.shutdownNow();
            Optional.ofNullable(metrics).ifPresent(NodeMetrics::close);
            NodeStart.closeQuietly(directory);
        }
    }

    private void closeParts() throws InterruptedException, IOException {
        replica.writes().stop();
        proposing = false;
        diskWatch.stop();
        checks.close();
        for (Door door : doors) {
            door.close(TO_CLOSE);
        }
        addresses.close();
        peers.close();
        raft.close();
        auth.audit().flush();
    }
}
