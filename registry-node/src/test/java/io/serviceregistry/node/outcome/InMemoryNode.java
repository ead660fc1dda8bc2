package io.serviceregistry.node.outcome;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.MembershipOperations;
import io.serviceregistry.node.api.operation.NamespaceDeleter;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.QuotaOperations;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficExplainer;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import io.serviceregistry.node.protocol.grpc.InProcessGrpcInvoker;
import io.serviceregistry.node.protocol.grpc.service.PublicGrpcServices;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The API of a node for lookups, watches and overrides, without sockets or threads. Its other operations are null. */
final class InMemoryNode {
    static final NodeConfig CONFIG =
            NodeConfigs.with("xds: {enabled: true, push-interval: 1ms, max-push-size-per-second: 1GB}");
    static final String CLUSTER_ID = CONFIG.cluster().id();
    static final ApiCaller CALLER = new ApiCaller("127.0.0.1", Duration.ofSeconds(10), RequestCredentials.NONE);

    final ManualClock clock;
    final ManualScheduler thread;
    final MirrorSet mirrors;
    final ProtocolContext context;
    final ApiMethodInvoker grpc;

    InMemoryNode(InMemoryLeader leader, ManualClock clock) {
        this.clock = clock;
        thread = new ManualScheduler(clock);
        mirrors = new MirrorSet(SimLink.STALE_AFTER, Long.MAX_VALUE, clock, remote -> new CompletableFuture<>());
        ReadBarrier barrier = timeout -> CompletableFuture.completedFuture(leader.views.current());
        var admission = new AdmissionControl(
                new ManualReadiness(),
                AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, clock),
                leader.views,
                barrier,
                (caller, kind) -> {});
        ConsensusView consensus = FixedConsensusView.leader("n1");
        ApiOperations operations = operations(leader, barrier, admission, consensus);
        context = new ProtocolContext(
                operations,
                admission,
                CONFIG.cluster(),
                consensus,
                ResponseMemoryFixtures.of(64 << 20, clock),
                new ClientBacklog(clock),
                CallMetricsRecorder.NONE,
                clock,
                null,
                thread,
                thread,
                new Random(1));
        grpc = new InProcessGrpcInvoker(
                PublicGrpcServices.of(operations, null, admission, CONFIG.cluster(), consensus, thread, thread, null),
                Integer.MAX_VALUE);
    }

    /** Calls a unary method of the gRPC API. */
    Message call(io.grpc.MethodDescriptor<?, ?> method, Message.Builder request) {
        try (MemoryReservation memory = reserve()) {
            return await(grpc.call(CALLER, memory, schemaOf(method), request.build(), new CompletableFuture<>()))
                    .get();
        }
    }

    /** Opens a stream of the gRPC API. */
    void open(io.grpc.MethodDescriptor<?, ?> method, Message.Builder request, ApiMethodInvoker.ResponseReader reader) {
        grpc.open(CALLER, reserve(), schemaOf(method), request.build(), reader);
    }

    MemoryReservation reserve() {
        return context.responses().open(CALLER.address(), () -> {});
    }

    /** Runs the queued tasks, which must complete the response. */
    <T> T await(CompletableFuture<T> response) {
        clock.runReady();
        return Objects.requireNonNull(response.getNow(null), "no response");
    }

    private static MethodDescriptor schemaOf(io.grpc.MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
    }

    private ApiOperations operations(
            InMemoryLeader leader, ReadBarrier barrier, AdmissionControl admission, ConsensusView consensus) {
        var hub = new WatchHub(new WatchLimits(1_000, 1 << 20, 100), leader.views::current, thread, thread);
        leader.feed.subscribe(hub, Runnable::run);
        var writes = new ApiCommandSubmitter(
                (priority, command, timeout) -> CompletableFuture.completedFuture(leader.apply(command)),
                leader.views,
                new RequestIdGenerator("n1", new SplittableRandom(1), leader.views),
                admission);
        var reads = new ConsistentViewProvider(barrier, leader.views, () -> OptionalLong.of(0), thread);
        var discovery = new DiscoveryOperations(CLUSTER_ID, new LocalCatalogSource(reads, admission, leader.feed, hub));
        var watches = new WatchOperations(CLUSTER_ID, reads, admission, hub);
        var authorized = new AuthorizedCatalogReader(reads, admission);
        var headers = new ResponseHeaderMapper(CONFIG.cluster(), consensus, admission::foundingId);
        var keys = new KeyValueOperations(CLUSTER_ID, false, writes, null);
        var federation =
                new FederationOperations(CLUSTER_ID, CLUSTER_ID, discovery, watches, authorized, hub, mirrors, clock);
        return new ApiOperations(
                new RegistrationOperations(writes, null, admission, AuthFixtures::unknownHost),
                discovery,
                watches,
                null,
                new StatusOperations(CONFIG.cluster(), consensus, null, null, null, admission, headers, thread),
                new MembershipOperations(CONFIG.cluster(), null, null, admission, headers, thread),
                new OverrideOperations(authorized, writes, headers, thread),
                new StatusOverrideLister(CLUSTER_ID, authorized, headers),
                new TrafficOperations(authorized, writes, headers, thread),
                null,
                new NamespaceLister(CLUSTER_ID, authorized, headers),
                new NamespaceDeleter(authorized, writes, headers, thread),
                new QuotaOperations(CLUSTER_ID, authorized, writes, headers),
                new RecentChangesReader(CLUSTER_ID, authorized, headers, hub.history()),
                new GrantOperations(CLUSTER_ID, null, Optional.empty(), authorized, writes, headers),
                new ServiceHistoryReader(CLUSTER_ID, authorized, headers, thread, clock),
                new TrafficExplainer(authorized, headers, thread),
                null,
                keys,
                null,
                null,
                federation);
    }
}
