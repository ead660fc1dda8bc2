package io.serviceregistry.node.rpc;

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
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.PortLimits;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.connection.UnfinishedBytes;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.Plaintext;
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
class BusyThreadsTest {
    private static final int ROOM_BYTES = 256 << 10;
    private static final Duration NEVER = Duration.ofMinutes(10);
    private static final KeepAliveRequest SMALL =
            KeepAliveRequest.newBuilder().addLeaseIds(1).build();
    private static final KeepAliveRequest LARGE = SMALL.toBuilder()
            .setUnknownFields(UnknownFieldSet.newBuilder()
                    .mergeLengthDelimitedField(15, ByteString.copyFrom(new byte[ROOM_BYTES / 4]))
                    .build())
            .build();

    private final ConnectionRoom room = Rooms.of(
                    new PortLimits(10, 10, 10, 100, 1_000, ROOM_BYTES, NEVER, NEVER, NEVER),
                    PortLimits.OF_NODES,
                    new ManualClock())
            .clients();
    private final ExecutorService renewals = Executors.newSingleThreadExecutor();
    private final ExecutorService pool = Executors.newSingleThreadExecutor();
    private final EventLoopGroup sender = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();
    private volatile int pendingWrites;
    private TestedDoor door;
    private GrpcServer server;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
        server = new GrpcServer(
                new Listener("grpc", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Plaintext.TLS, room),
                door.services,
                TestedDoor.LIMITS,
                door.admission,
                door.answers,
                new CallThreads(renewals, pool, () -> pendingWrites));
        server.start();
        channel = NettyChannelBuilder.forAddress(
                        TestedDoor.loopback("", server.port()).address())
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
        door.close();
        renewals.shutdownNow();
        pool.shutdownNow();
        var unused = sender.shutdownGracefully(0, 5, TimeUnit.SECONDS);
    }

    @Test
    void messagesThatWaitForAThreadTakeNoMoreThanTheRoomAndGiveItBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> hasty = begun("identity");
        occupy(renewals);

        hasty.say(LARGE, 8);

        assertThat(hasty.awaitEnd())
                .as("as a whole message finds no room, or a part of one")
                .isIn(Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED);
        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isPositive();
        free.complete(true);
        UnfinishedBytes.awaitNone(room);
    }

    @Test
    void aCompressedMessageCountsWithItsInflater() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> hasty = begun("gzip");
        occupy(renewals);
        occupy(pool);

        inOneFrame(() -> hasty.say(SMALL, KeepAliveStream.MAX_OUTSTANDING - 1));

        assertThat(hasty.awaitEnd()).isEqualTo(Status.Code.CANCELLED);
        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isPositive();
    }

    @Test
    void messagesThatAreParsedGiveTheirRoomBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> patient = begun("identity");

        for (int i = 0; i < 8; i++) {
            patient.say(LARGE, 1).take();
        }

        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isZero();
    }

    @Test
    void aSmallWriteNeedsNoThreadOfThePool() {
        occupy(pool);

        assertRejectedAsInvalid(register(0));
    }

    @Test
    void aLargeWriteWaitsForThePool() throws Exception {
        assertWaitsForThePool(CallThreads.MAX_INLINE_BYTES);
    }

    @Test
    void aBurstOfWritesWaitsForThePoolAndRenewalsDoNot() throws Exception {
        pendingWrites = CallThreads.MAX_INLINE_WRITES;

        assertWaitsForThePool(0);
    }

    private void assertWaitsForThePool(int paddingBytes) throws InterruptedException {
        occupy(pool);

        Future<RegisterResponse> write = register(paddingBytes);
        begun("identity"); // a later renewal on the same connection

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
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        thread.execute(() -> {
            taken.complete(true);
            free.join();
        });
        assertThat(taken).succeedsWithin(Duration.ofSeconds(30));
    }

    /**
     * Runs the sends on the client's event loop, so that up to 128 writes are flushed together ({@code WriteQueue.flush}). Otherwise a
     * frame could end after the length prefix of a compressed message, which gRPC queues separately
     * ({@code MessageFramer.writeBufferChain}).
     */
    private void inOneFrame(Runnable saying) {
        assertThat(sender.submit(saying)).succeedsWithin(Duration.ofSeconds(30));
    }

    private Talk<KeepAliveRequest, KeepAliveResponse> begun(String compression) throws InterruptedException {
        Talk<KeepAliveRequest, KeepAliveResponse> talk = new Talk<>(
                channel,
                RegistrationServiceGrpc.getKeepAliveMethod(),
                CallOptions.DEFAULT.withCompression(compression));
        talk.say(SMALL, 1).take();
        return talk;
    }
}
