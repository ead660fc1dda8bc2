package io.serviceregistry.node.rpc;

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
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.FrozenReader;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseBudgets;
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
class SmallAnswersTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int BUDGET_BYTES = 8 << 20;
    private static final int CALLS = 60;
    private static final Int32Value EMPTY = Int32Value.getDefaultInstance();
    private static final BytesValue SMALL = BytesValue.of(ByteString.copyFrom(new byte[60_000]));

    /** Number of small responses that fit into their guaranteed eighth of the memory pool plus the permitted excess of a quarter. */
    private static final int ALLOWED = 52;

    private static final MethodDescriptor<Int32Value, BytesValue> WRITE = method("Write", MethodType.UNARY);
    private static final MethodDescriptor<Int32Value, BytesValue> TALK = method("Talk", MethodType.BIDI_STREAMING);

    private final ManualClock clock = new ManualClock();
    private final ResponseBudget budget = ResponseBudgets.of(BUDGET_BYTES, clock);
    private final AtomicInteger answered = new AtomicInteger();
    private final BindableService answers = () -> ServerServiceDefinition.builder("test.Answers")
            .addMethod(WRITE, ServerCalls.asyncUnaryCall(this::write))
            .addMethod(TALK, ServerCalls.asyncBidiStreamingCall(this::talk))
            .build();

    @RegisterExtension
    private final PacedGrpcServer server = new PacedGrpcServer(budget, answers);

    private ManagedChannel channel;

    @BeforeEach
    void connect() {
        channel = NarrowChannel.to(server.port(), 16 << 10); // smaller than one response
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
    }

    @Test
    void unreadOnesAreCountedAndDisconnected() throws Exception {
        areCountedAndDisconnected(WRITE);
    }

    @Test
    void thoseOfStreamsAreCountedAndDisconnected() throws Exception {
        areCountedAndDisconnected(TALK);
    }

    @Test
    void theyAreSentWhileLargeResponsesFillTheBudget() throws Exception {
        ResponseBudgets.fillLarge(budget);
        Talk<Int32Value, BytesValue> stream = new Talk<>(channel, TALK, CallOptions.DEFAULT);

        for (int i = 0; i < CALLS; i++) {
            assertThat(call(EMPTY)).isEqualTo(SMALL);
            assertThat(stream.say(EMPTY, 1).take()).isEqualTo(SMALL);
        }
    }

    @Test
    void aBurstOfThemInAStreamDoesNotWait() throws Exception {
        ResponseBudgets.fillLarge(budget);

        Talk<Int32Value, BytesValue> stream = new Talk<>(channel, TALK, CallOptions.DEFAULT).say(EMPTY, 10);
        awaitAnswered(10);

        for (int i = 0; i < 10; i++) {
            assertThat(stream.take()).isEqualTo(SMALL);
        }
    }

    @Test
    void beyondTheOverdraftTinyOnesGoAndAWriteIsNotCalledUnapplied() {
        ResponseBudgets.fillLarge(budget);
        leaveUntaken(WRITE, ALLOWED);

        Throwable refused = catchThrowable(() -> call(EMPTY));

        assertThat(refused).isNotNull();
        assertThat(Errors.info(refused).getReason()).isEqualTo("OVERLOADED");
        assertThat(Errors.info(refused).getMetadataMap()).doesNotContainValue(Failures.NOT_APPLIED);
        assertThat(call(Int32Value.of(900)).getValue().size()).isEqualTo(900);
    }

    @Test
    void cancelledCallsAndStreamsFreeTheirMemory() {
        ResponseBudgets.fillLarge(budget);
        for (MethodDescriptor<Int32Value, BytesValue> method : List.of(WRITE, TALK)) {
            leaveUntaken(method, ALLOWED).forEach(call -> call.cancel("not needed", null));

            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(catchThrowable(() -> call(EMPTY))).isNull());
        }
    }

    private void areCountedAndDisconnected(MethodDescriptor<?, ?> method) throws Exception {
        try (FrozenReader caller = FrozenReader.ofShutGrpc(server.port(), method.getFullMethodName(), CALLS)) {
            awaitAnswered(CALLS);
            assertThat(budget.usedBytes()).isEqualTo((long) CALLS * SMALL.getSerializedSize());

            clock.advance(ResponseBudget.MAX_STALL);
            budget.tick();

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }

    private List<ClientCall<?, ?>> leaveUntaken(MethodDescriptor<Int32Value, BytesValue> method, int times) {
        var unused = call(Int32Value.of(1)); // ensures that the server has the window size
        answered.set(0);
        List<ClientCall<?, ?>> calls = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            ClientCall<Int32Value, BytesValue> call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(EMPTY);
            call.halfClose();
            calls.add(call);
        }
        awaitAnswered(times);
        return calls;
    }

    private void awaitAnswered(int times) {
        await().atMost(LONG).untilAsserted(() -> assertThat(answered.get()).isGreaterThanOrEqualTo(times));
    }

    private BytesValue call(Int32Value request) {
        return ClientCalls.blockingUnaryCall(channel, WRITE, CallOptions.DEFAULT, request);
    }

    private void write(Int32Value request, StreamObserver<BytesValue> caller) {
        UnaryCall.answer(
                caller, Kind.WRITE, () -> CompletableFuture.completedFuture(request), SmallAnswersTest::answer);
        answered.incrementAndGet();
    }

    private StreamObserver<Int32Value> talk(StreamObserver<BytesValue> caller) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Int32Value request) {
                caller.onNext(answer(request));
                answered.incrementAndGet();
            }

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {
                caller.onCompleted();
            }
        };
    }

    private static BytesValue answer(Int32Value request) {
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
