package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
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
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages that come faster than the threads of calls parse them. */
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
    private final CompletableFuture<Boolean> free = new CompletableFuture<>();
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
                new CallThreads(renewals, pool));
        server.start();
        channel = NettyChannelBuilder.forAddress(
                        TestedDoor.loopback("", server.port()).address())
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
    }

    @Test
    void messagesThatWaitForAThreadTakeNoMoreThanTheRoomAndGiveItBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> hasty = begun("identity");
        occupy(renewals);

        hasty.say(LARGE, 8);

        assertResetForWantOfRoom(hasty);
        free.complete(true);
        UnfinishedBytes.awaitNone(room);
    }

    @Test
    void aCompressedMessageCountsWithItsInflater() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> hasty = begun("gzip");
        occupy(renewals);
        occupy(pool);

        hasty.say(SMALL, KeepAliveStream.MAX_OUTSTANDING - 1);

        assertResetForWantOfRoom(hasty);
    }

    @Test
    void messagesThatAreParsedGiveTheirRoomBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> patient = begun("identity");

        for (int i = 0; i < 8; i++) {
            patient.say(LARGE, 1).take();
        }

        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isZero();
    }

    /** Returns when the thread is taken: until then it may still be at a call, and gRPC gives it each further message of that call. */
    private void occupy(ExecutorService thread) {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        thread.execute(() -> {
            taken.complete(true);
            free.join();
        });
        assertThat(taken).succeedsWithin(Duration.ofSeconds(30));
    }

    /**
     * A whole message without room ends as {@code CANCELLED}, a part of one as {@code RESOURCE_EXHAUSTED}. Either may be first, also for
     * small messages: gRPC writes the length of a compressed one by itself ({@code MessageFramer.writeBufferChain}).
     */
    private void assertResetForWantOfRoom(Talk<?, ?> talk) throws Exception {
        assertThat(talk.awaitEnd()).isIn(Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED);
        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isPositive();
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
