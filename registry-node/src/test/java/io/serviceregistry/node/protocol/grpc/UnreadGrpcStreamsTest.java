package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests clients that keep sending requests on a stream without reading the responses. */
@SuppressWarnings("NullAway.Init") // set before each test
class UnreadGrpcStreamsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    /** A request that renews unknown leases, so that its response lists every one of them. */
    private static final KeepAliveRequest UNKNOWN = KeepAliveRequest.newBuilder()
            .addAllLeaseIds(
                    LongStream.range(0, 10_000).mapToObj(i -> (1L << 40) + i).toList())
            .build();

    private static final ServerReflectionRequest LARGE_REQUEST = ServerReflectionRequest.newBuilder()
            .setListServices("?".repeat(500_000))
            .build();

    private GrpcApiFixture fixture;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        channel = SmallWindowChannel.to(fixture.server.port(), 1 << 16);
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        fixture.close();
    }

    @Test
    void resetsAStreamIfResponseMemoryIsExhausted() throws Exception {
        MemoryReservation others = ResponseMemoryFixtures.fillLarge(fixture.responseMemory);

        assertThat(reflection().send(LARGE_REQUEST, 1).awaitStatus()).isEqualTo(Status.Code.CANCELLED);

        others.close();
        awaitEmptyPool();
    }

    @Test
    void responsesReadLateAreCompleteAndFreeTheirMemory() throws Exception {
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> slow =
                renewals().send(UNKNOWN, 16);
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(fixture.responseMemory.usedBytes()).isGreaterThan(6L * UNKNOWN.getSerializedSize()));

        for (int i = 0; i < 16; i++) {
            assertThat(slow.receive().getExceptionsCount()).isEqualTo(10_000);
        }
        awaitEmptyPool();
    }

    @Test
    void resetsAnUnreadReflectionStreamAfterTheStallTimeout() throws Exception {
        ManualClientStream<ServerReflectionRequest, ServerReflectionResponse> unread =
                reflection().send(LARGE_REQUEST, 1);
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isGreaterThan(500_000));

        fixture.clock.advance(ResponseMemoryPool.MAX_STALL);
        fixture.responseMemory.tick();

        assertThat(unread.awaitStatus()).isEqualTo(Status.Code.CANCELLED);
        awaitEmptyPool();
    }

    @Test
    void smallResponsesThatAreReadNeedNoPoolMemory() throws Exception {
        ResponseMemoryFixtures.fillLarge(fixture.responseMemory);
        KeepAliveRequest few = KeepAliveRequest.newBuilder()
                .addAllLeaseIds(UNKNOWN.getLeaseIdsList().subList(0, 50))
                .build();
        ManualClientStream<KeepAliveRequest, KeepAliveResponse> good = renewals();

        for (int received = 0; received < 2 * (64 << 10); ) {
            received += good.send(few, 1).receive().getSerializedSize();
        }

        assertThat(fixture.responseMemory.disconnects()).isZero();
    }

    @Test
    void reportsAHundredThousandUnknownLeasesWhileThePoolIsFull() throws Exception {
        ResponseMemoryFixtures.fillLarge(fixture.responseMemory);
        KeepAliveRequest lost = KeepAliveRequest.newBuilder()
                .addAllLeaseIds(
                        LongStream.range(100_000_000, 100_010_000).boxed().toList())
                .build();

        ManualClientStream<KeepAliveRequest, KeepAliveResponse> holder =
                renewals().send(lost, 10);

        for (int i = 0; i < 10; i++) {
            KeepAliveResponse response = holder.receive();
            assertThat(response.getExceptionsCount()).isEqualTo(10_000);
            assertThat(response.getSerializedSize()).isGreaterThan((64 << 10));
        }
    }

    private ManualClientStream<ServerReflectionRequest, ServerReflectionResponse> reflection() {
        return new ManualClientStream<>(
                channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT);
    }

    private ManualClientStream<KeepAliveRequest, KeepAliveResponse> renewals() {
        return new ManualClientStream<>(channel, RegistrationServiceGrpc.getKeepAliveMethod(), CallOptions.DEFAULT);
    }

    private void awaitEmptyPool() {
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isZero());
    }
}
