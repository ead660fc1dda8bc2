package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.testkit.ResponseBudgets;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests clients that request large responses and do not read them. */
class UntakenAnswersIntegrationTest {
    private static final DiscoverRequest LARGE =
            DiscoverRequest.newBuilder().setService("large").build();

    private static final int INSTANCES = 200;

    private static final String MUCH = "x".repeat(8_000);
    private static final long ANSWER_BYTES = (long) INSTANCES * MUCH.length();

    private TestedDoor door;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
        channel = NarrowChannel.to(door.server.port(), 1 << 12); // smaller than one watch message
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
    void aCallWaitsForMemoryUntilTheSlowestReaderIsDisconnected() throws Exception {
        Reservation streams = ResponseBudgets.fillStreams(door.answers);
        long before = door.answers.usedBytes();
        Silent first = new Silent();
        await().untilAsserted(() -> assertThat(door.answers.usedBytes()).isGreaterThan(before + ANSWER_BYTES));
        var waiting = DiscoveryServiceGrpc.newFutureStub(channel).discover(LARGE);
        await().untilAsserted(() -> assertThat(door.answers.waiting()).isOne());

        door.clock.jump(ResponseBudget.GRACE);
        door.answers.tick();

        assertThat(waiting.get(20, TimeUnit.SECONDS).getInstancesList())
                .extracting(Instance::getLeaseId)
                .hasSize(INSTANCES)
                .doesNotHaveDuplicates();
        assertThat(first.end())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(end -> assertThat(end.isOk()).isFalse());
        streams.close();
        await().untilAsserted(() -> assertThat(door.answers.usedBytes()).isZero());
    }

    @Test
    void aWatchWaitsForMemoryAndItsUnreadPartIsCounted() throws Exception {
        Reservation others = ResponseBudgets.fillStreams(door.answers);
        Talk<WatchRequest, WatchResponse> deaf = new Talk<>(
                        channel, DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT)
                .say(WatchRequest.getDefaultInstance(), 1)
                .finish();
        await().untilAsserted(() -> assertThat(door.answers.waiting()).isOne());
        assertThat(door.hub.counts().sent()).isZero();

        others.close();
        assertThat(door.answers.usedBytes()).isGreaterThan(MUCH.length());

        door.clock.jump(ResponseBudget.MAX_STALL);
        door.answers.tick();
        assertThat(deaf.awaitEnd()).isEqualTo(Status.Code.CANCELLED);
        await().untilAsserted(() -> assertThat(door.answers.usedBytes()).isZero());
    }

    @Test
    void aWatchThatEndsWhileItWaitsKeepsNoMemory() {
        Reservation others = ResponseBudgets.fillStreams(door.answers);
        Reservation call = door.answers.open("caller", () -> {});
        // The client never reads the final status, so nothing closes the reservation.
        List<Throwable> ends = new ArrayList<>();
        MethodDescriptor watch = DiscoverRequest.getDescriptor()
                .getFile()
                .findServiceByName("DiscoveryService")
                .findMethodByName("Watch");
        new DirectCalls(door.services, 1 << 20)
                .open(door.asked.element().caller(), call, watch, WatchRequest.getDefaultInstance(), new Ends(ends));
        assertThat(door.answers.waiting()).isOne();

        door.hub.endAll(AdmissionControl.stopping());
        others.close();

        assertThat(ends).hasSize(1);
        await().untilAsserted(() -> assertThat(door.answers.usedBytes()).isZero());
    }

    private record Ends(List<Throwable> causes) implements SchemaCalls.Reader {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void next(Message message) {}

        @Override
        public void end(@Nullable Throwable cause) {
            causes.add(Objects.requireNonNull(cause));
        }
    }

    /** A lookup that does not read its response until the test requests the final status. */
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
