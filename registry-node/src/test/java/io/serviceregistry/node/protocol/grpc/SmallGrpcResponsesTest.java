package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Int32Value;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the memory accounting of many small responses on one connection. Each request specifies its response size, and an empty request
 * gets {@link #SMALL}.
 */
@SuppressWarnings("NullAway.Init") // set before each test
class SmallGrpcResponsesTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int POOL_BYTES = 8 << 20;
    private static final int CALLS = 60;
    private static final Int32Value EMPTY = Int32Value.getDefaultInstance();
    private static final BytesValue SMALL = BytesValue.of(ByteString.copyFrom(new byte[60_000]));

    /** Number of small responses that fit into their guaranteed eighth of the memory pool plus the permitted excess of a quarter. */
    private static final int ALLOWED = 52;

    private static final MethodDescriptor<Int32Value, BytesValue> WRITE = method("Write", MethodType.UNARY);
    private static final MethodDescriptor<Int32Value, BytesValue> BIDI = method("Talk", MethodType.BIDI_STREAMING);

    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(POOL_BYTES, clock);
    private final AtomicInteger responses = new AtomicInteger();
    private final BindableService service = () -> ServerServiceDefinition.builder("test.Answers")
            .addMethod(WRITE, ServerCalls.asyncUnaryCall(this::write))
            .addMethod(BIDI, ServerCalls.asyncBidiStreamingCall(this::bidi))
            .build();

    @RegisterExtension
    private final GrpcServerExtension server = new GrpcServerExtension(budget, service);

    private ManagedChannel channel;

    @BeforeEach
    void connect() {
        channel = SmallWindowChannel.to(server.port(), 16 << 10); // smaller than one response
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
    }

    @Test
    void unreadUnaryResponsesAreCountedAndDisconnected() throws Exception {
        assertCountedAndDisconnected(WRITE);
    }

    @Test
    void unreadStreamResponsesAreCountedAndDisconnected() throws Exception {
        assertCountedAndDisconnected(BIDI);
    }

    @Test
    void smallResponsesAreSentWhileLargeOnesFillThePool() throws Exception {
        ResponseMemoryFixtures.fillLarge(budget);
        ManualClientStream<Int32Value, BytesValue> stream =
                new ManualClientStream<>(channel, BIDI, CallOptions.DEFAULT);

        for (int i = 0; i < CALLS; i++) {
            assertThat(call(EMPTY)).isEqualTo(SMALL);
            assertThat(stream.send(EMPTY, 1).receive()).isEqualTo(SMALL);
        }
    }

    @Test
    void aBurstOfSmallStreamResponsesDoesNotWait() throws Exception {
        ResponseMemoryFixtures.fillLarge(budget);

        ManualClientStream<Int32Value, BytesValue> stream =
                new ManualClientStream<>(channel, BIDI, CallOptions.DEFAULT).send(EMPTY, 10);
        awaitResponses(10);

        for (int i = 0; i < 10; i++) {
            assertThat(stream.receive()).isEqualTo(SMALL);
        }
    }

    @Test
    void overTheLimitTinyResponsesAreSentAndNoWriteIsReportedUnapplied() {
        ResponseMemoryFixtures.fillLarge(budget);
        leaveUnread(WRITE, ALLOWED);

        Throwable rejected = catchThrowable(() -> call(EMPTY));

        assertThat(rejected).isNotNull();
        assertThat(GrpcErrorDetails.info(rejected).getReason()).isEqualTo("OVERLOADED");
        assertThat(GrpcErrorDetails.info(rejected).getMetadataMap()).doesNotContainValue("not_applied");
        assertThat(call(Int32Value.of(900)).getValue().size()).isEqualTo(900);
    }

    @Test
    void cancelledCallsAndStreamsFreeTheirMemory() {
        ResponseMemoryFixtures.fillLarge(budget);
        for (MethodDescriptor<Int32Value, BytesValue> method : List.of(WRITE, BIDI)) {
            leaveUnread(method, ALLOWED).forEach(call -> call.cancel("not needed", null));

            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(catchThrowable(() -> call(EMPTY))).isNull());
        }
    }

    private void assertCountedAndDisconnected(MethodDescriptor<?, ?> method) throws Exception {
        try (FrozenClient caller = FrozenClient.ofZeroWindowGrpc(server.port(), method.getFullMethodName(), CALLS)) {
            awaitResponses(CALLS);
            assertThat(budget.usedBytes()).isEqualTo((long) CALLS * SMALL.getSerializedSize());

            clock.advance(ResponseMemoryPool.MAX_STALL);
            budget.tick();

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }

    private List<ClientCall<?, ?>> leaveUnread(MethodDescriptor<Int32Value, BytesValue> method, int times) {
        var unused = call(Int32Value.of(1)); // ensures that the server has the window size
        responses.set(0);
        List<ClientCall<?, ?>> calls = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            ClientCall<Int32Value, BytesValue> call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(EMPTY);
            call.halfClose();
            calls.add(call);
        }
        awaitResponses(times);
        return calls;
    }

    private void awaitResponses(int times) {
        await().atMost(LONG).untilAsserted(() -> assertThat(responses.get()).isGreaterThanOrEqualTo(times));
    }

    private BytesValue call(Int32Value request) {
        return ClientCalls.blockingUnaryCall(channel, WRITE, CallOptions.DEFAULT, request);
    }

    private void write(Int32Value request, StreamObserver<BytesValue> caller) {
        UnaryResponder.write(
                caller, any -> CompletableFuture.completedFuture(request), SmallGrpcResponsesTest::responseFor);
        responses.incrementAndGet();
    }

    private StreamObserver<Int32Value> bidi(StreamObserver<BytesValue> caller) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Int32Value request) {
                caller.onNext(responseFor(request));
                responses.incrementAndGet();
            }

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {
                caller.onCompleted();
            }
        };
    }

    private static BytesValue responseFor(Int32Value request) {
        return request.equals(EMPTY) ? SMALL : BytesValue.of(ByteString.copyFrom(new byte[request.getValue()]));
    }

    private static MethodDescriptor<Int32Value, BytesValue> method(String name, MethodType type) {
        return MethodDescriptor.<Int32Value, BytesValue>newBuilder()
                .setType(type)
                .setFullMethodName("test.Answers/" + name)
                .setRequestMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
                .build();
    }
}
