package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Callers who ask for much and take nothing. */
class UntakenAnswersIntegrationTest {
    private static final DiscoverRequest LARGE =
            DiscoverRequest.newBuilder().setService("large").build();

    /** Two answers fit into the room, and a third does not. */
    private static final int INSTANCES = 200;

    private static final String MUCH = "x".repeat(8_000);
    private static final long ANSWER_BYTES = (long) INSTANCES * MUCH.length();

    /** Watches, of which each counts 40 KiB. */
    private static final int MORE_THAN_THE_ALLOWANCE = 30;

    private TestedDoor door;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
        channel = NarrowChannel.to(door.server.port(), 1 << 12); // less than a part of a watch
        for (int i = 0; i < INSTANCES; i++) {
            var unused = door.registration()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(InstanceSpec.newBuilder()
                                    .setKey(InstanceKey.newBuilder()
                                            .setService("large")
                                            .setInstanceId("i-" + i))
                                    .putMetadata("note", MUCH)
                                    .setLease(LeasePolicy.newBuilder().setNoTtl(true)))
                            .build());
        }
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        door.close();
    }

    @Test
    void theyCostBoundedMemoryAndAreCut() {
        Silent first = new Silent();
        await().untilAsserted(() -> assertThat(door.answers.taken()).isGreaterThan(ANSWER_BYTES));
        Silent second = new Silent();
        await().untilAsserted(() -> assertThat(door.answers.taken()).isGreaterThan(2 * ANSWER_BYTES));

        Throwable refused = catchThrowable(() -> door.discovery().discover(LARGE));
        assertThat(Status.fromThrowable(refused).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(Errors.info(refused).getReason()).isEqualTo("OVERLOADED");
        assertThat(Errors.info(refused).getMetadataMap())
                .containsEntry("limit", Integer.toString(TestedDoor.ANSWER_BYTES));

        door.clock.jump(Duration.ofSeconds(5));
        assertThat(door.discovery().discover(LARGE).getInstancesList())
                .as("what is answered to who reads, in the place of who does not")
                .hasSize(INSTANCES)
                .extracting(Instance::getLeaseId)
                .doesNotHaveDuplicates();
        assertThat(first.end())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(end -> assertThat(end.isOk()).isFalse());

        door.clock.jump(Duration.ofSeconds(60));
        door.answers.tick();
        assertThat(second.end())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(end -> assertThat(end.isOk()).isFalse());
        await().untilAsserted(() -> assertThat(door.answers.taken()).isZero());
    }

    @Test
    void watchesThatWereGivenUpCountAndAreCut() throws Exception {
        Talk<WatchRequest, WatchResponse> first = givenUpWatch();
        Talk<WatchRequest, WatchResponse> last = first;
        for (int i = 0; i < MORE_THAN_THE_ALLOWANCE; i++) {
            last = givenUpWatch();
        }
        await().untilAsserted(() -> assertThat(door.answers.taken()).isPositive());

        door.clock.jump(Duration.ofSeconds(60));
        door.answers.tick();
        await().untilAsserted(() -> assertThat(door.answers.taken()).isZero());
        assertThat(last.awaitEnd()).isEqualTo(Status.Code.CANCELLED);
        assertThat(first.awaitEnd()).as("within the allowance").isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void aWatchThatIsGivenUpAndFindsNoRoomIsCutAtOnce() throws Exception {
        door.answers.take(TestedDoor.ANSWER_BYTES, () -> {});
        for (int i = 0; i < MORE_THAN_THE_ALLOWANCE; i++) {
            var unused = givenUpWatch();
        }

        assertThat(givenUpWatch().awaitEnd()).isEqualTo(Status.Code.CANCELLED);
    }

    private Talk<WatchRequest, WatchResponse> givenUpWatch() {
        long cutBefore = door.hub.counts().cut();
        Talk<WatchRequest, WatchResponse> deaf = new Talk<>(
                        channel, DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT)
                .say(WatchRequest.getDefaultInstance(), 1)
                .finish();
        await().pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
            IntStream.range(0, 60).forEach(second -> door.hub.tick());
            assertThat(door.hub.counts().cut()).isGreaterThan(cutBefore);
        });
        // It is counted before it takes its place, maybe by the thread of the connection. That thread answers this
        // afterwards.
        var unused = DiscoveryServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Duration.ofSeconds(30))
                .discover(DiscoverRequest.newBuilder().setService("none").build());
        return deaf;
    }

    /** Asks, and takes nothing until it is asked for the end. */
    private final class Silent extends ClientCall.Listener<DiscoverResponse> {
        private final CompletableFuture<Status> end = new CompletableFuture<>();
        private final ClientCall<DiscoverRequest, DiscoverResponse> call =
                channel.newCall(DiscoveryServiceGrpc.getDiscoverMethod(), CallOptions.DEFAULT);

        Silent() {
            call.start(this, new Metadata());
            call.sendMessage(LARGE);
            call.halfClose();
        }

        CompletableFuture<Status> end() {
            call.request(1);
            return end;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }
}
