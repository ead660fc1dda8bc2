package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.proto.peer.v1.CurrentTermRequest;
import io.serviceregistry.proto.peer.v1.ForwardRequest;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.peer.v1.ReadIndexRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the life cycle of the long-lived streams between two nodes, over real sockets. */
class CallMultiplexerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long TERM = 7;
    private static final List<ForwardedCommand> BATCH =
            List.of(new ForwardedCommand(WritePriority.READ, LoggedCommand.internal(new Barrier()), TIMEOUT));

    private final List<String> methods = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<ReadIndexResult>> readIndexes = new CopyOnWriteArrayList<>();
    private final List<ForwardedCommand> forwarded = new CopyOnWriteArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private volatile int port;

    /** The client's clock is frozen, because it would open further streams after {@link PeerChannel#UNRESPONSIVE_TIMEOUT} without a response. */
    private final PeerGrpcClient client = new PeerGrpcClient(
            OriginSource.unidentified("local", "n2"),
            id -> Optional.of(GrpcApiFixture.address("127.0.0.1", port)),
            PlaintextFixtures.TLS,
            new ManualClock());

    @AfterEach
    void close() {
        client.close();
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void readsShareOneStreamAndWritesAnother() throws Exception {
        start(service());

        for (int i = 0; i < 2 * MultiplexedServerStream.MAX_PENDING; i++) {
            assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(TERM);
        }
        assertThat(client.forward("n1", BATCH, TIMEOUT).join()).hasSize(1);
        assertThat(client.forward("n1", BATCH, TIMEOUT).join()).hasSize(1);

        assertThat(methods).containsExactly("Exchange", "Exchange");
    }

    @Test
    void eachCallGetsItsOwnResponseInAnyOrder() throws Exception {
        start(service());
        CompletableFuture<ReadIndexResult> first = pendingReadIndex();
        CompletableFuture<ReadIndexResult> second = pendingReadIndex();

        readIndexes.get(1).complete(new ReadIndexResult.Index(2));
        assertThat(second.join()).isEqualTo(new ReadIndexResult.Index(2));
        assertThat(first).isNotDone();
        readIndexes.get(0).complete(new ReadIndexResult.Index(1));

        assertThat(first.join()).isEqualTo(new ReadIndexResult.Index(1));
    }

    @Test
    void aTimeoutReplacesTheStreamAndItsOtherCallsComplete() throws Exception {
        start(service());
        CompletableFuture<ReadIndexResult> pending = pendingReadIndex();

        assertThat(client.readIndex("n1", TERM, Duration.ofMillis(1)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("DEADLINE_EXCEEDED");
        assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(TERM);
        readIndexes.get(0).complete(new ReadIndexResult.Index(1));

        assertThat(pending.join()).isEqualTo(new ReadIndexResult.Index(1));
        assertThat(methods).containsExactly("Exchange", "Exchange");
    }

    /** A connection that has reached its maximum age gets the same GOAWAY as one to a server that is shutting down. */
    @Test
    void aStreamIsRetiredWhenItsConnectionDrains() throws Exception {
        Server draining = start(service());
        CompletableFuture<ReadIndexResult> inFlight = pendingReadIndex();

        draining.shutdown();
        await().untilAsserted(
                        () -> assertThat(client.currentTerm("n1", TIMEOUT)).failsWithin(TIMEOUT));
        readIndexes.get(0).complete(new ReadIndexResult.Index(1));

        assertThat(inFlight.join()).isEqualTo(new ReadIndexResult.Index(1));
        assertThat(draining.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void callsFailAtOnceWhenThePeerStops() throws Exception {
        Server server = start(service());
        CompletableFuture<ReadIndexResult> inFlight = pendingReadIndex();

        server.shutdownNow();

        assertThat(inFlight).failsWithin(TIMEOUT).withThrowableThat().withMessageNotContaining("DEADLINE_EXCEEDED");
    }

    @Test
    void callsFailWhileAPeerWaitsToJoinAndUseAStreamAfterwards() throws Exception {
        Server waiting = start(
                ServerServiceDefinition.builder(PeerServiceGrpc.SERVICE_NAME).build());

        assertThat(client.forward("n1", BATCH, TIMEOUT))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("UNIMPLEMENTED");

        waiting.shutdownNow().awaitTermination();
        start(service());
        await().untilAsserted(
                        () -> assertThat(client.currentTerm("n1", TIMEOUT)).succeedsWithin(TIMEOUT));
        assertThat(methods).containsOnly("Exchange");
    }

    @Test
    void servesTheUnaryCallsOfThePreviousRelease() throws Exception {
        start(service());
        Origin origin = client.origin("n1");
        var forward = ForwardRequest.newBuilder()
                .setOrigin(origin)
                .addCommands(PeerMessageMapper.toSchema(BATCH.get(0)))
                .build();
        var term = CurrentTermRequest.newBuilder().setOrigin(origin).build();
        var read = ReadIndexRequest.newBuilder().setOrigin(origin).setTerm(TERM).build();

        assertThat(client.call("n1", PeerServiceGrpc.getForwardMethod(), forward, TIMEOUT)
                        .join()
                        .getOutcomesCount())
                .isOne();
        assertThat(forwarded).isEqualTo(BATCH);
        assertThat(client.call("n1", PeerServiceGrpc.getCurrentTermMethod(), term, TIMEOUT)
                        .join()
                        .getTerm())
                .isEqualTo(TERM);
        var index = client.call("n1", PeerServiceGrpc.getReadIndexMethod(), read, TIMEOUT);
        await().untilAsserted(() -> assertThat(readIndexes).hasSize(1));
        readIndexes.get(0).complete(new ReadIndexResult.Index(1));
        assertThat(PeerMessageMapper.fromSchema(index.join())).isEqualTo(new ReadIndexResult.Index(1));
    }

    @Test
    void aStreamHasABoundedNumberOfCallsInProgress() throws Exception {
        start(service());
        for (int i = 0; i <= MultiplexedServerStream.MAX_PENDING; i++) {
            var unused = client.readIndex("n1", TERM, TIMEOUT);
        }

        client.forward("n1", BATCH, TIMEOUT).join(); // queued behind the reads on the same connection
        await().untilAsserted(() -> assertThat(readIndexes).hasSize(MultiplexedServerStream.MAX_PENDING));
        readIndexes.get(0).complete(new ReadIndexResult.Retry());

        await().untilAsserted(() -> assertThat(readIndexes).hasSize(MultiplexedServerStream.MAX_PENDING + 1));
    }

    private CompletableFuture<ReadIndexResult> pendingReadIndex() {
        int before = readIndexes.size();
        CompletableFuture<ReadIndexResult> response = client.readIndex("n1", TERM, TIMEOUT);
        await().pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> assertThat(readIndexes).hasSize(before + 1));
        return response;
    }

    private ServerServiceDefinition service() {
        return new PeerGrpcService(
                        GrpcApiFixture.CLUSTER,
                        new ManualConsensus("n1", "n1", "n2").becomeLeader(TERM),
                        command -> {
                            forwarded.add(command);
                            return CompletableFuture.completedFuture(ForwardedOutcome.INDETERMINATE);
                        },
                        (caller, term) -> {
                            CompletableFuture<ReadIndexResult> response = new CompletableFuture<>();
                            readIndexes.add(response);
                            return response;
                        },
                        index -> OptionalLong.empty(),
                        () -> {
                            throw new UnsupportedOperationException();
                        },
                        stopping -> {},
                        overloaded -> false)
                .bindService();
    }

    /** Starts a server, on the port of the previous server if there was one. */
    private Server start(ServerServiceDefinition service) throws IOException {
        ServerInterceptor recorder = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                methods.add(call.getMethodDescriptor().getBareMethodName());
                return next.startCall(call, headers);
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .bossEventLoopGroup(GrpcTransport.FOR_PEERS.nextLoop())
                .workerEventLoopGroup(GrpcTransport.FOR_PEERS.nextLoop())
                .channelType(NioServerSocketChannel.class)
                .directExecutor()
                .addService(ServerInterceptors.intercept(service, recorder))
                .build()
                .start();
        servers.add(server);
        port = server.getPort();
        return server;
    }
}
