package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import io.serviceregistry.node.connection.Seat;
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
        renewals.execute(free::join);

        hasty.say(LARGE, 8);

        assertThat(hasty.awaitEnd()).isIn(Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED);
        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isPositive();
        free.complete(true);
        Seat other = room.enter(InetAddress.getLoopbackAddress()).orElseThrow();
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            boolean fits = other.hold(ROOM_BYTES);
            other.release(ROOM_BYTES);
            assertThat(fits).isTrue();
        });
    }

    @Test
    void aCompressedMessageCountsWithItsInflater() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> hasty = begun("gzip");
        renewals.execute(free::join);
        pool.execute(free::join);

        hasty.say(SMALL, KeepAliveStream.MAX_OUTSTANDING - 1);

        assertThat(hasty.awaitEnd()).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void messagesThatAreParsedGiveTheirRoomBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> patient = begun("identity");

        for (int i = 0; i < 8; i++) {
            patient.say(LARGE, 1).take();
        }

        assertThat(room.refusals().count(Limit.REQUEST_MEMORY)).isZero();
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
