package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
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
class UnreadGrpcResponsesIntegrationTest {
    private static final DiscoverRequest LARGE =
            DiscoverRequest.newBuilder().setService("large").build();

    private static final int INSTANCES = 200;

    private static final String PADDING = "x".repeat(8_000);
    private static final long RESPONSE_BYTES = (long) INSTANCES * PADDING.length();

    private GrpcApiFixture fixture;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        channel = SmallWindowChannel.to(fixture.server.port(), 1 << 12); // smaller than one watch message
        for (int i = 0; i < INSTANCES; i++) {
            var unused = fixture.registration()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(InstanceSpec.newBuilder()
                                    .setKey(InstanceKey.newBuilder()
                                            .setService("large")
                                            .setInstanceId("i-" + i))
                                    .putMetadata("note", PADDING)
                                    .setLease(LeasePolicy.newBuilder().setNoTtl(true)))
                            .build());
        }
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        fixture.close();
    }

    @Test
    void aCallWaitsForMemoryUntilTheSlowestReaderIsDisconnected() throws Exception {
        MemoryReservation streams = ResponseMemoryFixtures.fillStreams(fixture.responseMemory);
        long before = fixture.responseMemory.usedBytes();
        NonReadingCall first = new NonReadingCall();
        await().untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isGreaterThan(before + RESPONSE_BYTES));
        var waiting = DiscoveryServiceGrpc.newFutureStub(channel).discover(LARGE);
        await().untilAsserted(() -> assertThat(fixture.responseMemory.waiting()).isOne());

        fixture.clock.jump(ResponseMemoryPool.GRACE);
        fixture.responseMemory.tick();

        assertThat(waiting.get(20, TimeUnit.SECONDS).getInstancesList())
                .extracting(Instance::getLeaseId)
                .hasSize(INSTANCES)
                .doesNotHaveDuplicates();
        assertThat(first.end())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(end -> assertThat(end.isOk()).isFalse());
        streams.close();
        await().untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isZero());
    }

    @Test
    void aWatchWaitsForMemoryAndItsUnreadPartIsCounted() throws Exception {
        MemoryReservation others = ResponseMemoryFixtures.fillStreams(fixture.responseMemory);
        ManualClientStream<WatchRequest, WatchResponse> unread = new ManualClientStream<>(
                        channel, DiscoveryServiceGrpc.getWatchMethod(), CallOptions.DEFAULT)
                .send(WatchRequest.getDefaultInstance(), 1)
                .halfClose();
        await().untilAsserted(() -> assertThat(fixture.responseMemory.waiting()).isOne());
        assertThat(fixture.hub.counts().sent()).isZero();

        others.close();
        assertThat(fixture.responseMemory.usedBytes()).isGreaterThan(PADDING.length());

        fixture.clock.jump(ResponseMemoryPool.MAX_STALL);
        fixture.responseMemory.tick();
        assertThat(unread.awaitStatus()).isEqualTo(Status.Code.CANCELLED);
        await().untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isZero());
    }

    @Test
    void aWatchThatIsClosedWhileWaitingHoldsNoMemory() {
        MemoryReservation others = ResponseMemoryFixtures.fillStreams(fixture.responseMemory);
        MemoryReservation call = fixture.responseMemory.open("caller", () -> {});
        // The client never reads the final status, so nothing closes the reservation.
        List<Throwable> errors = new ArrayList<>();
        MethodDescriptor watch = DiscoverRequest.getDescriptor()
                .getFile()
                .findServiceByName("DiscoveryService")
                .findMethodByName("Watch");
        new InProcessGrpcInvoker(fixture.services, 1 << 20)
                .open(
                        fixture.admissions.element().caller(),
                        call,
                        watch,
                        WatchRequest.getDefaultInstance(),
                        new ErrorRecorder(errors));
        assertThat(fixture.responseMemory.waiting()).isOne();

        fixture.hub.closeAll(AdmissionControl.stopping());
        others.close();

        assertThat(errors).hasSize(1);
        await().untilAsserted(
                        () -> assertThat(fixture.responseMemory.usedBytes()).isZero());
    }

    private record ErrorRecorder(List<Throwable> causes) implements ApiMethodInvoker.ResponseReader {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onNext(Message message) {}

        @Override
        public void onFinish(@Nullable Throwable cause) {
            causes.add(Objects.requireNonNull(cause));
        }
    }

    /** A lookup that does not read its response until the test requests the final status. */
    private final class NonReadingCall extends ClientCall.Listener<DiscoverResponse> {
        private final CompletableFuture<Status> end = new CompletableFuture<>();
        private final ClientCall<DiscoverRequest, DiscoverResponse> call =
                channel.newCall(DiscoveryServiceGrpc.getDiscoverMethod(), CallOptions.DEFAULT);

        NonReadingCall() {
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
