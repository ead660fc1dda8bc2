package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.testkit.ResponseBudgets;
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
class UntakenStreamsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    /** A request that renews unknown leases, so that its response lists every one of them. */
    private static final KeepAliveRequest UNKNOWN = KeepAliveRequest.newBuilder()
            .addAllLeaseIds(
                    LongStream.range(0, 10_000).mapToObj(i -> (1L << 40) + i).toList())
            .build();

    private static final ServerReflectionRequest LONG_QUESTION = ServerReflectionRequest.newBuilder()
            .setListServices("?".repeat(500_000))
            .build();

    private TestedDoor door;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
        channel = NarrowChannel.to(door.server.port(), 1 << 16);
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        door.close();
    }

    @Test
    void aStreamWhoseAnswersFindNoRoomIsCut() throws Exception {
        Reservation others = ResponseBudgets.fillLarge(door.answers);

        assertThat(reflection().say(LONG_QUESTION, 1).awaitEnd()).isEqualTo(Status.Code.CANCELLED);

        others.close();
        awaitFreeRoom();
    }

    @Test
    void answersThatAreTakenLateAreAllThereAndGiveTheirRoomBack() throws Exception {
        Talk<KeepAliveRequest, KeepAliveResponse> slow = renewals().say(UNKNOWN, 16);
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(door.answers.usedBytes()).isGreaterThan(6L * UNKNOWN.getSerializedSize()));

        for (int i = 0; i < 16; i++) {
            assertThat(slow.take().getExceptionsCount()).isEqualTo(10_000);
        }
        awaitFreeRoom();
    }

    @Test
    void reflectionWhichRepeatsItsQuestionIsCutAfterItsTime() throws Exception {
        Talk<ServerReflectionRequest, ServerReflectionResponse> deaf =
                reflection().say(LONG_QUESTION, 1);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(door.answers.usedBytes()).isGreaterThan(500_000));

        door.clock.advance(ResponseBudget.MAX_STALL);
        door.answers.tick();

        assertThat(deaf.awaitEnd()).isEqualTo(Status.Code.CANCELLED);
        awaitFreeRoom();
    }

    @Test
    void smallAnswersThatAreTakenNeedNoRoomHoweverManyTheyAre() throws Exception {
        ResponseBudgets.fillLarge(door.answers);
        KeepAliveRequest few = KeepAliveRequest.newBuilder()
                .addAllLeaseIds(UNKNOWN.getLeaseIdsList().subList(0, 50))
                .build();
        Talk<KeepAliveRequest, KeepAliveResponse> good = renewals();

        for (int taken = 0; taken < 2 * (64 << 10); ) {
            taken += good.say(few, 1).take().getSerializedSize();
        }

        assertThat(door.answers.disconnects()).isZero();
    }

    @Test
    void aHolderOfAHundredThousandLeasesHearsOfEachWhileOthersHaveFilledTheRoom() throws Exception {
        ResponseBudgets.fillLarge(door.answers);
        KeepAliveRequest lost = KeepAliveRequest.newBuilder()
                .addAllLeaseIds(
                        LongStream.range(100_000_000, 100_010_000).boxed().toList())
                .build();

        Talk<KeepAliveRequest, KeepAliveResponse> holder = renewals().say(lost, 10);

        for (int i = 0; i < 10; i++) {
            KeepAliveResponse answer = holder.take();
            assertThat(answer.getExceptionsCount()).isEqualTo(10_000);
            assertThat(answer.getSerializedSize()).isGreaterThan((64 << 10));
        }
    }

    private Talk<ServerReflectionRequest, ServerReflectionResponse> reflection() {
        return new Talk<>(channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT);
    }

    private Talk<KeepAliveRequest, KeepAliveResponse> renewals() {
        return new Talk<>(channel, RegistrationServiceGrpc.getKeepAliveMethod(), CallOptions.DEFAULT);
    }

    private void awaitFreeRoom() {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(door.answers.usedBytes()).isZero());
    }
}
