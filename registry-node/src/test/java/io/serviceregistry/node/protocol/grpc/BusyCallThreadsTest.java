package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.RequestMemoryAssertions;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.protocol.grpc.service.KeepAliveStream;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests request messages that arrive faster than the call threads can parse them. */
@SuppressWarnings("NullAway.Init") // set before each test
class BusyCallThreadsTest {
    private static final int REQUEST_MEMORY_BYTES = 256 << 10;
    private static final Duration NEVER = Duration.ofMinutes(10);
    private static final KeepAliveRequest SMALL =
            KeepAliveRequest.newBuilder().addLeaseIds(1).build();
    private static final KeepAliveRequest LARGE = SMALL.toBuilder()
            .setUnknownFields(UnknownFieldSet.newBuilder()
                    .mergeLengthDelimitedField(15, ByteString.copyFrom(new byte[REQUEST_MEMORY_BYTES / 4]))
                    .build())
            .build();

    private final ConnectionQuota quota = PortQuotas.of(
                    new PortLimits(10, 10, 10, 100, 1_000, REQUEST_MEMORY_BYTES, NEVER, NEVER, NEVER),
                    PortLimits.FOR_NODES,
                    new ManualClock())
            .clients();
    private final ExecutorService renewals = Executors.newSingleThreadExecutor();
    private final ExecutorService pool = Executors.newSingleThreadExecutor();
    private final EventLoopGroup sender = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();
    private volatile int pendingWrites;
    private GrpcApiFixture fixture;
    private GrpcServer server;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        server = new GrpcServer(
                new ListenerSettings(
                        "grpc",
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        PlaintextFixtures.TLS,
                        quota),
                fixture.services,
                GrpcApiFixture.LIMITS,
                fixture.admission,
                fixture.responseMemory,
                new CallExecutorSelector(renewals, pool, () -> pendingWrites));
        server.start();
        channel = NettyChannelBuilder.forAddress(
                        GrpcApiFixture.loopback("", server.port()).address())
                .eventLoopGroup(sender)
                .channelType(NioSocketChannel.class)
                .usePlaintext()
                .build();
    }

    @AfterEach
    void close() throws Exception {
        free.complete(true);
        channel.shutdownNow();
        server.close(Duration.ofSeconds(5));
        fixture.close();
        renewals.shutdownNow();
        pool.shutdownNow();
        var unused = sender.shutdownGracefully(0, 5, TimeUnit.SECONDS);
    }

    @Test
    void queuedMessagesAreLimitedAndReleaseTheirMemory() throws Exception {
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> fast = openStream("identity");
        occupy(renewals);

        fast.send(LARGE, 8);

        assertThat(fast.awaitStatus())
                .as("as a whole message finds no room, or a part of one")
                .isIn(Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED);
        assertThat(quota.rejections().count(PortLimitKind.REQUEST_MEMORY)).isPositive();
        free.complete(true);
        RequestMemoryAssertions.awaitReleased(quota);
    }

    @Test
    void aCompressedMessageCountsWithItsInflater() throws Exception {
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> fast = openStream("gzip");
        occupy(renewals);
        occupy(pool);

        inOneFrame(() -> fast.send(SMALL, KeepAliveStream.MAX_OUTSTANDING - 1));

        assertThat(fast.awaitStatus()).isEqualTo(Status.Code.CANCELLED);
        assertThat(quota.rejections().count(PortLimitKind.REQUEST_MEMORY)).isPositive();
    }

    @Test
    void parsedMessagesReleaseTheirMemory() throws Exception {
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> paced = openStream("identity");

        for (int i = 0; i < 8; i++) {
            paced.send(LARGE, 1).receive();
        }

        assertThat(quota.rejections().count(PortLimitKind.REQUEST_MEMORY)).isZero();
    }

    @Test
    void aSmallWriteNeedsNoThreadOfThePool() {
        occupy(pool);

        assertRejectedAsInvalid(register(0));
    }

    @Test
    void aLargeWriteWaitsForThePool() throws Exception {
        assertWaitsForThePool(CallExecutorSelector.MAX_INLINE_BYTES);
    }

    @Test
    void aBurstOfWritesWaitsForThePoolAndRenewalsDoNot() throws Exception {
        pendingWrites = CallExecutorSelector.MAX_INLINE_WRITES;

        assertWaitsForThePool(0);
    }

    private void assertWaitsForThePool(int paddingBytes) throws InterruptedException {
        occupy(pool);

        Future<RegisterResponse> write = register(paddingBytes);
        openStream("identity"); // a later renewal on the same connection

        assertThat(write).isNotDone();
        free.complete(true);
        assertRejectedAsInvalid(write);
    }

    private Future<RegisterResponse> register(int paddingBytes) {
        return RegistrationServiceGrpc.newFutureStub(channel)
                .register(RegisterRequest.newBuilder()
                        .setUnknownFields(UnknownFieldSet.newBuilder()
                                .mergeLengthDelimitedField(99, ByteString.copyFrom(new byte[paddingBytes]))
                                .build())
                        .build());
    }

    private static void assertRejectedAsInvalid(Future<RegisterResponse> write) {
        assertThat(write)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("INVALID_ARGUMENT");
    }

    /**
     * Blocks the executor's thread, and returns once it is blocked. Until then the thread may still be running a call, and gRPC would pass
     * it further messages of that call.
     */
    private void occupy(ExecutorService thread) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        thread.execute(() -> {
            started.complete(true);
            free.join();
        });
        assertThat(started).succeedsWithin(Duration.ofSeconds(30));
    }

    /**
     * Runs the sends on the client's event loop, so that up to 128 writes are flushed together ({@code WriteQueue.flush}). Otherwise a
     * frame could end after the length prefix of a compressed message, which gRPC queues separately
     * ({@code MessageFramer.writeBufferChain}).
     */
    private void inOneFrame(Runnable sends) {
        assertThat(sender.submit(sends)).succeedsWithin(Duration.ofSeconds(30));
    }

    private ManualClientStream<KeepAliveRequest, KeepAliveResponse> openStream(String compression)
            throws InterruptedException {
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> call = new ManualClientStream<>(
                channel,
                RegistrationServiceGrpc.getKeepAliveMethod(),
                CallOptions.DEFAULT.withCompression(compression));
        call.send(SMALL, 1).receive();
        return call;
    }
}
