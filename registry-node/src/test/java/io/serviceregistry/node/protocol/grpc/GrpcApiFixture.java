package io.serviceregistry.node.protocol.grpc;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.BlockingReader;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.operation.MembershipOperations;
import io.serviceregistry.node.api.operation.NamespaceDeleter;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.QuotaOperations;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RemoteLinkChecker;
import io.serviceregistry.node.api.operation.RemoteLister;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficExplainer;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.config.section.XdsConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.peer.PeerGrpcService;
import io.serviceregistry.node.peer.PeerGrpcService.ForwardedWriteHandler;
import io.serviceregistry.node.peer.PeerGrpcService.ReadIndexProvider;
import io.serviceregistry.node.peer.PeerServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.grpc.service.BidiStreamGrpcService;
import io.serviceregistry.node.protocol.grpc.service.PublicGrpcServices;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsMode;
import io.serviceregistry.proto.v1.TlsStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A complete gRPC server on loopback, backed by a single-node in-memory log. Tests may set its fields at any time. Also used to test other
 * protocols that call the same services.
 */
public final class GrpcApiFixture implements AutoCloseable {
    public static final LimitsConfig LIMITS = NodeConfigs.with(
                    "limits: {max-connections: 1000, max-connections-per-address: 1000}")
            .limits();
    public static final int HISTORY_CHANGES = 1_000;
    public static final int HISTORY_BYTES = 1 << 20;
    public static final int MAX_WATCHES = 3;
    /** Size of the memory pool for unread responses. */
    public static final int RESPONSE_MEMORY_BYTES = 4 << 20;

    public static final XdsConfig XDS = NodeConfigs.with(
                    "xds: {enabled: true, push-interval: 1ms, max-push-size-per-second: 1GB, max-services: 50}")
            .xds();
    private static final int XDS_HEAP_BYTES = 16 << 20;

    static final ClusterMember N1 =
            member("n1", "10.0.0.1", PortType.GRPC, PortType.PEER, PortType.RAFT, PortType.HTTP);
    static final ClusterMember N2 = member("n2", "10.0.0.2", PortType.GRPC, PortType.PEER, PortType.RAFT);
    public static final ClusterConfig CLUSTER = new ClusterConfig("local", List.of(N1, N2));

    public final RecordingWrites log = new RecordingWrites();
    public final ConsensusView consensus = FixedConsensusView.leader("n1");
    public final RecordingClusterControl control = new RecordingClusterControl();
    public volatile CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
    public final ManualReadiness readiness = new ManualReadiness();
    public volatile OptionalLong ageMillis = OptionalLong.of(250);
    public volatile List<String> heldServices = List.of("default/payments");
    public volatile Duration lastReadTimeout = Duration.ZERO;
    /** Runs before each read barrier, to simulate changes that the node learns of only from the leader. */
    public volatile Runnable beforeBarrier = () -> {};
    /** Runs at each admission check, to inject an event between two steps of a call. */
    public volatile Consumer<ApiRequestKind> onAdmission = action -> {};

    /** The caller and action of each admission check, in order. */
    public final Queue<Admission> admissions = new ConcurrentLinkedQueue<>();

    public final AdmissionControl admission;
    volatile List<MirrorReport> mirrorReports = List.of();
    volatile Function<RemoteCluster, CompletableFuture<Optional<LinkFailure>>> linkCheck =
            remote -> CompletableFuture.completedFuture(Optional.empty());

    public final ManualClock clock = new ManualClock();
    public final ResponseMemoryPool responseMemory = ResponseMemoryFixtures.of(RESPONSE_MEMORY_BYTES, clock);
    public final WatchHub hub = new WatchHub(
            new WatchLimits(HISTORY_CHANGES, HISTORY_BYTES, MAX_WATCHES),
            () -> log.views().current(),
            Runnable::run,
            Runnable::run);
    public final ClusterEventLog diary = new ClusterEventLog(
            this::status,
            () -> List.of("n2"),
            nodeId -> false,
            (nodeId, timeout) -> CompletableFuture.failedFuture(new IllegalStateException("away")),
            clock);
    private final Queue<String> announcements = new ConcurrentLinkedQueue<>();
    private final Executor backupThreads = task -> new Thread(task, "backup").start();
    public final ApiOperations useCases;
    public final List<BindableService> services;
    public final MirrorSet mirrors;
    public final XdsServer xds;
    /** The services of the gRPC port: those of the public API, and xDS. */
    final List<BindableService> allServices;

    final ListenerSettings listener = loopback("cluster.members[0].grpc", 0);
    final GrpcServer server;
    public final PeerServer peers;
    final ManagedChannel channel;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** One recorded admission check. */
    public record Admission(ApiCaller caller, ApiRequestKind action) {}

    private GrpcApiFixture(
            RateLimitConfig rateLimits,
            LimitsConfig limits,
            ForwardedWriteHandler forwarded,
            ReadIndexProvider readIndexes,
            boolean kvEnabled)
            throws Exception {
        AuthServices auth = AuthFixtures.auth(AuthFixtures.OPEN, rateLimits, clock);
        admission = new AdmissionControl(readiness, auth, log.views(), this::await, (caller, action) -> {
            admissions.add(new Admission(caller, action));
            onAdmission.accept(action);
        });
        barrier.complete(log.views().current());
        ChangeFeed feed = new ChangeFeed(log.views()::current);
        feed.subscribe(hub, Runnable::run);
        log.setListeners(changes -> feed.publish(List.of(changes)), view -> feed.reset());
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                log, log.views(), new RequestIdGenerator("n1", new SplittableRandom(1), log.views()), admission);
        ConsistentViewProvider reads = new ConsistentViewProvider(this::await, log.views(), () -> ageMillis, timer);
        BlockingReader blockingReads =
                new BlockingReader(reads, admission, log.views(), log.waiters(), clock, timer, Runnable::run);
        DiscoveryOperations discovery =
                new DiscoveryOperations("local", new LocalCatalogSource(reads, admission, feed, hub));
        WatchOperations watches = new WatchOperations("local", reads, admission, hub);
        mirrors = new MirrorSet(
                Duration.ofSeconds(30),
                Long.MAX_VALUE,
                clock,
                remote -> CompletableFuture.completedFuture(Optional.empty()));
        var authorized = new AuthorizedCatalogReader(reads, admission);
        var headers = new ResponseHeaderMapper(CLUSTER, consensus, admission::foundingId);
        useCases = new ApiOperations(
                new RegistrationOperations(submissions, log, admission, AuthFixtures::unknownHost),
                discovery,
                watches,
                new ConsumerLister(
                        CLUSTER,
                        "n1",
                        admission,
                        (node, range, timeout) -> CompletableFuture.failedFuture(new TimeoutException()),
                        Runnable::run),
                new StatusOperations(
                        CLUSTER,
                        consensus,
                        this::status,
                        (nodeId, timeout) -> CompletableFuture.failedFuture(new IllegalStateException("away")),
                        diary,
                        admission,
                        headers,
                        Runnable::run),
                new MembershipOperations(
                        CLUSTER, control, () -> CompletableFuture.completedFuture(null), admission, headers, timer),
                new OverrideOperations(authorized, submissions, headers, Runnable::run),
                new StatusOverrideLister("local", authorized, headers),
                new TrafficOperations(authorized, submissions, headers, Runnable::run),
                new BackupOperations("1.2.3", reads, admission, new ManualClock()),
                new NamespaceLister("local", authorized, headers),
                new NamespaceDeleter(authorized, submissions, headers, Runnable::run),
                new QuotaOperations("local", authorized, submissions, headers),
                new RecentChangesReader("local", authorized, headers, hub.history()),
                new GrantOperations("local", auth, Optional.empty(), authorized, submissions, headers),
                new ServiceHistoryReader("local", authorized, headers, Runnable::run, clock),
                new TrafficExplainer(authorized, headers, Runnable::run),
                new LockOperations("local", submissions, blockingReads),
                new KeyValueOperations("local", kvEnabled, submissions, blockingReads),
                new RemoteOperations(
                        CLUSTER,
                        "dc1",
                        new RemoteLinkChecker(it -> linkCheck.apply(it), it -> linkCheck.apply(it.oldHome()), timer),
                        admission,
                        submissions,
                        headers),
                new RemoteLister(() -> mirrorReports, authorized, headers),
                new FederationOperations("local", "local", discovery, watches, authorized, hub, mirrors, clock));
        var diagnostics = new DiagnosticOperations(admission, () -> CompletableFuture.completedFuture(Map.of()));
        services = PublicGrpcServices.of(
                useCases,
                diagnostics,
                admission,
                CLUSTER,
                consensus,
                backupThreads,
                Runnable::run,
                (spec, view) -> spec.origin());
        xds = XdsServer.start(
                XDS, useCases, admission, mirrors, CLUSTER.id(), XDS_HEAP_BYTES, new SystemClock(), timer);
        allServices = Stream.concat(services.stream(), Stream.of(new BidiStreamGrpcService(xds)))
                .toList();
        server = new GrpcServer(
                listener,
                allServices,
                limits,
                admission,
                responseMemory,
                new CallExecutorSelector(Runnable::run, Runnable::run, () -> 0));
        peers = new PeerServer(
                OriginSource.unidentified("local", "n1"),
                loopback("cluster.members[0].peer", FreePorts.find(1).get(0)),
                List.of(new PeerGrpcService(
                        CLUSTER,
                        consensus,
                        forwarded,
                        readIndexes,
                        index -> index == 0 ? OptionalLong.empty() : OptionalLong.of(index + 1),
                        this::status,
                        id -> announcements.add(id + " is stopping"),
                        id -> announcements.add(id + " is overloaded"))));
        peers.start();
        server.start();
        channel = NettyChannelBuilder.forAddress(loopback("", server.port()).address())
                .usePlaintext()
                .build();
    }

    public static GrpcApiFixture open() throws Exception {
        return open(AuthFixtures.NO_RATE_LIMITS);
    }

    public static GrpcApiFixture open(boolean kvEnabled) throws Exception {
        return open(AuthFixtures.NO_RATE_LIMITS, kvEnabled);
    }

    static GrpcApiFixture open(RateLimitConfig rateLimits) throws Exception {
        return open(rateLimits, true);
    }

    private static GrpcApiFixture open(RateLimitConfig rateLimits, boolean kvEnabled) throws Exception {
        return new GrpcApiFixture(
                rateLimits,
                LIMITS,
                command -> CompletableFuture.failedFuture(new IllegalStateException("nothing is forwarded here")),
                (caller, term) -> CompletableFuture.failedFuture(new IllegalStateException("nobody reads here")),
                kvEnabled);
    }

    public static GrpcApiFixture open(ForwardedWriteHandler forwarded, ReadIndexProvider readIndexes) throws Exception {
        return new GrpcApiFixture(AuthFixtures.NO_RATE_LIMITS, LIMITS, forwarded, readIndexes, true);
    }

    public static ListenerSettings loopback(String key, int port) {
        return new ListenerSettings(
                key,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                PlaintextFixtures.TLS,
                PlaintextFixtures.quotas().clients());
    }

    public static HostPort address(String host, int port) {
        return new HostPort(host, port);
    }

    private static ClusterMember member(String id, String host, PortType... ports) {
        return new ClusterMember(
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

    /** Applies the commands as an operator. */
    public void applyAsOperator(Command... commands) {
        for (Command command : commands) {
            log.submit(WritePriority.LEAVE, AuthFixtures.byOperator(command), Duration.ZERO)
                    .join();
        }
    }

    /** Returns a channel that sends the given bearer token with each call. */
    public Channel channel(String token) {
        return ClientInterceptors.intercept(channel, AuthFixtures.bearerInterceptor(token));
    }

    /** Returns the components with which a protocol serves this node. Its pools run tasks on the calling thread. */
    public ProtocolContext protocolContext() {
        return new ProtocolContext(
                useCases,
                admission,
                CLUSTER,
                consensus,
                responseMemory,
                new ClientBacklog(clock),
                CallMetricsRecorder.NONE,
                clock,
                name -> Executors.defaultThreadFactory(),
                Runnable::run,
                Runnable::run,
                new Random(1));
    }

    /** Waits until the server has noticed that its clients closed their watches. */
    public void awaitNoWatches() {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> hub.open() == 0);
    }

    public HostPort peerAddress() {
        return address(InetAddress.getLoopbackAddress().getHostAddress(), peers.port());
    }

    public StatusResponse status() {
        StateVersion state = StateVersion.of(log.views().current());
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setNodeId("n1")
                        .setRole(NodeRole.NODE_ROLE_LEADER)
                        .setLeaderId("n1")
                        .setRevision(state.revision())
                        .setLogIndex(state.logIndex())
                        .setRegistryTimeMillis(state.timeMillis()))
                .setVersion("1.2.3")
                .setReady(readiness.notReadyReason().isEmpty())
                .setNotReadyReason(readiness.notReadyReason().orElse(""))
                .setTerm(7)
                .setCommitIndex(42)
                .setStateDigest("0000000000000abc")
                .setInstances(1)
                .setLeases(2)
                .setServices(3)
                .addAllHeldServices(heldServices)
                .setUptimeMillis(4)
                .setSnapshotIndex(5)
                .setDiskSlowMillis(6)
                .setFeatureLevel(1)
                .setSupportedFeatureLevel(2)
                .setTls(TlsStatus.newBuilder().setMode(TlsMode.TLS_MODE_OFF))
                .setAccessMode(AccessMode.ACCESS_MODE_OPEN)
                .build();
    }

    /** A fake read barrier that returns the current view, once the {@code barrier} future of the test has completed. */
    private CompletableFuture<CatalogView> await(Duration budget) {
        lastReadTimeout = budget;
        beforeBarrier.run();
        return barrier.thenApply(first -> log.views().current());
    }

    /** Shuts the server down gracefully as a node does, with a drain timeout that no test reaches. */
    CompletableFuture<Void> drainAsync() {
        return CompletableFuture.runAsync(() -> {
            try {
                drain(Duration.ofMinutes(5));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    void drain(Duration bound) throws InterruptedException {
        server.prepareToStop();
        admission.stop();
        server.drain(bound);
    }

    /** Returns what other nodes have announced about themselves at the peer port. */
    public List<String> announcements() {
        return List.copyOf(announcements);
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
