package io.serviceregistry.node.rpc;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.boot.FreePorts;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.BudgetConfig;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.LimitsConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeAddresses;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.peer.ForwardedWrites;
import io.serviceregistry.node.peer.PeerGrpcService;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.peer.ReadIndexes;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.service.Action;
import io.serviceregistry.node.service.Administration;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Backups;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.ClusterDiary;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.FixedConsensus;
import io.serviceregistry.node.service.Granting;
import io.serviceregistry.node.service.NamespaceList;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.OverrideList;
import io.serviceregistry.node.service.PastChanges;
import io.serviceregistry.node.service.ReadConsistency;
import io.serviceregistry.node.service.RecordingWrites;
import io.serviceregistry.node.service.Registrations;
import io.serviceregistry.node.service.RequestIdentity;
import io.serviceregistry.node.service.ServiceHistory;
import io.serviceregistry.node.service.StateAgreement;
import io.serviceregistry.node.service.StatePoint;
import io.serviceregistry.node.service.Submissions;
import io.serviceregistry.node.service.UseCases;
import io.serviceregistry.node.service.Watches;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.Plaintext;
import io.serviceregistry.node.testkit.ResponseBudgets;
import io.serviceregistry.node.tls.TlsStatus;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A complete gRPC server on loopback, backed by a single-node in-memory log. Tests may set its fields at any time. Also used to test other
 * protocols that call the same services.
 */
public final class TestedDoor implements AutoCloseable {
    public static final LimitsConfig LIMITS =
            new LimitsConfig(100_000, 1_000_000, 20_000, 32 << 20, 1 << 20, 1_000, 1_000, 1_000);
    public static final int HISTORY_CHANGES = 1_000;
    public static final int HISTORY_BYTES = 1 << 20;
    public static final int MAX_WATCHES = 3;
    /** Size of the memory pool for unread responses. */
    public static final int ANSWER_BYTES = 4 << 20;

    static final Member N1 = member("n1", "10.0.0.1", Port.GRPC, Port.PEER, Port.RAFT, Port.HTTP);
    static final Member N2 = member("n2", "10.0.0.2", Port.GRPC, Port.PEER, Port.RAFT);
    public static final ClusterConfig CLUSTER = new ClusterConfig("local", List.of(N1, N2));

    public final RecordingWrites log = new RecordingWrites();
    public final ConsensusView consensus = FixedConsensus.leader("n1");
    public final RecordedControl control = new RecordedControl();
    public volatile CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    public final ManualReadiness readiness = new ManualReadiness();
    public volatile OptionalLong ageMillis = OptionalLong.of(250);
    volatile Duration lastReadBudget = Duration.ZERO;
    /** Runs before each read barrier, to simulate changes that the node learns of only from the leader. */
    public volatile Runnable beforeBarrier = () -> {};
    /** Runs at each admission check, to inject an event between two steps of a call. */
    public volatile Consumer<Action> atTheGate = action -> {};

    /** The caller and action of each admission check, in order. */
    public final Queue<Asked> asked = new ConcurrentLinkedQueue<>();

    public final AdmissionControl admission;
    public final ManualClock clock = new ManualClock();
    public final ResponseBudget answers = ResponseBudgets.of(ANSWER_BYTES, clock);
    public final WatchHub hub = new WatchHub(
            new WatchLimits(HISTORY_CHANGES, HISTORY_BYTES, MAX_WATCHES),
            () -> log.views().current(),
            Runnable::run,
            Runnable::run);
    public final ClusterDiary diary = new ClusterDiary(
            this::status,
            () -> List.of("n2"),
            nodeId -> false,
            (nodeId, timeout) -> CompletableFuture.failedFuture(new IllegalStateException("away")),
            clock);
    private final Executor backupThreads = task -> new Thread(task, "backup").start();
    public final UseCases useCases;
    public final List<BindableService> services;
    final GrpcServer server;
    public final PeerServer peers;
    final ManagedChannel channel;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** One recorded admission check. */
    public record Asked(Caller caller, Action action) {}

    private TestedDoor(BudgetConfig budgets, LimitsConfig limits, ForwardedWrites forwarded, ReadIndexes readIndexes)
            throws Exception {
        Auth auth = Gates.auth(Gates.OPEN, budgets, clock);
        admission = new AdmissionControl(readiness, auth, log.views(), this::await, (caller, action) -> {
            asked.add(new Asked(caller, action));
            atTheGate.accept(action);
        });
        barrier.complete(log.views().current());
        log.tell(changes -> hub.changed(List.of(changes)), hub::restored);
        Submissions submissions = new Submissions(
                log, log.views(), new RequestIdentity("n1", new SplittableRandom(1), log.views()), admission);
        ReadConsistency reads = new ReadConsistency(this::await, log.views(), () -> ageMillis, timer);
        Administration administration = new Administration(
                CLUSTER,
                consensus,
                this::status,
                (nodeId, timeout) -> CompletableFuture.failedFuture(new IllegalStateException("away")),
                diary,
                control,
                submissions,
                admission,
                timer);
        useCases = new UseCases(
                new Registrations(submissions, log, admission),
                new Discovery("local", reads, admission),
                new Watches("local", reads, admission, hub),
                administration,
                new OverrideList("local", reads, admission),
                new Backups("1.2.3", reads, admission, new ManualClock()),
                new NamespaceList("local", reads, admission),
                new PastChanges("local", reads, admission, hub.history()),
                new Granting("local", auth, reads, submissions, admission),
                new ServiceHistory("local", reads, admission));
        services = PublicApi.of(useCases, admission, CLUSTER, consensus, backupThreads, Runnable::run);
        server = new GrpcServer(
                loopback("cluster.members[0].grpc", 0),
                services,
                limits,
                admission,
                answers,
                new CallThreads(Runnable::run, Runnable::run, () -> 0));
        peers = new PeerServer(
                "n1",
                loopback("cluster.members[0].peer", FreePorts.find(1).get(0)),
                List.of(new PeerGrpcService(
                        CLUSTER,
                        consensus,
                        forwarded,
                        readIndexes,
                        index -> index == 0 ? OptionalLong.empty() : OptionalLong.of(index + 1),
                        this::status)));
        peers.start();
        server.start();
        channel = NettyChannelBuilder.forAddress(loopback("", server.port()).address())
                .usePlaintext()
                .build();
    }

    public static TestedDoor open() throws Exception {
        return open(Gates.NO_BUDGETS);
    }

    static TestedDoor open(BudgetConfig budgets) throws Exception {
        return new TestedDoor(
                budgets,
                LIMITS,
                command -> CompletableFuture.failedFuture(new IllegalStateException("nothing is forwarded here")),
                (caller, term) -> CompletableFuture.failedFuture(new IllegalStateException("nobody reads here")));
    }

    public static TestedDoor open(ForwardedWrites forwarded, ReadIndexes readIndexes) throws Exception {
        return new TestedDoor(Gates.NO_BUDGETS, LIMITS, forwarded, readIndexes);
    }

    public static Listener loopback(String key, int port) {
        return new Listener(
                key,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                Plaintext.TLS,
                Plaintext.rooms().clients());
    }

    public static Address address(String host, int port) {
        return new Address(host, port);
    }

    private static Member member(String id, String host, Port... ports) {
        return new Member(
                id,
                new NodeAddresses(new TreeMap<>(Stream.of(ports)
                        .collect(Collectors.toMap(port -> port, port -> address(host, port.ordinal() + 1))))));
    }

    RegistrationServiceGrpc.RegistrationServiceBlockingStub registration() {
        return RegistrationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    DiscoveryServiceGrpc.DiscoveryServiceBlockingStub discovery() {
        return DiscoveryServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    AdminServiceGrpc.AdminServiceBlockingStub admin() {
        return AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    /** Raises the feature level to the newest one, and applies the commands as an operator. */
    public void operate(Command... commands) {
        Stream.concat(Stream.of(new RaiseFeatureLevel(1, FeatureLevel.NEWEST)), Stream.of(commands))
                .forEach(command -> log.submit(Lane.LEAVE, Gates.byOperator(command), Duration.ZERO)
                        .join());
    }

    /** Returns a channel that sends the given bearer token with each call. */
    Channel channel(String token) {
        return ClientInterceptors.intercept(channel, Gates.showing(token));
    }

    public Address peerAddress() {
        return address(InetAddress.getLoopbackAddress().getHostAddress(), peers.port());
    }

    public NodeStatus status() {
        return new NodeStatus(
                "n1",
                Role.LEADER,
                "n1",
                StatePoint.of(log.views().current()),
                "1.2.3",
                readiness.notReadyReason().isEmpty(),
                readiness.notReadyReason().orElse(""),
                7,
                42,
                0xabcL,
                1,
                2,
                3,
                List.of("default/payments"),
                4,
                5,
                6,
                StateAgreement.NONE,
                1,
                2,
                TlsStatus.OFF,
                false,
                false);
    }

    /** A fake read barrier that returns the current view, once the {@code barrier} future of the test has completed. */
    private CompletableFuture<CatalogView> await(Duration budget) {
        lastReadBudget = budget;
        beforeBarrier.run();
        return barrier.thenApply(first -> log.views().current());
    }

    /** Shuts the server down gracefully as a node does, with a drain timeout that no test reaches. */
    CompletableFuture<Void> drained() {
        return CompletableFuture.runAsync(() -> {
            try {
                drain(Duration.ofMinutes(5));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    void drain(Duration bound) throws InterruptedException {
        server.stopTaking();
        admission.stop();
        server.drain(bound);
    }

    @Override
    public void close() throws InterruptedException {
        channel.shutdownNow();
        server.close(Duration.ofSeconds(5));
        peers.close(Duration.ofSeconds(5));
        timer.shutdownNow();
        channel.awaitTermination(5, TimeUnit.SECONDS);
    }
}
