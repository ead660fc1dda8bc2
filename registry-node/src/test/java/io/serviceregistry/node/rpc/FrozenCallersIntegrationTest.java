package io.serviceregistry.node.rpc;

import static io.serviceregistry.node.door.FrozenReader.ANSWER_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.FrozenReader;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseBudgets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests clients that request a large response and then stop reading their socket, so that not even a stream reset reaches them. */
class FrozenCallersIntegrationTest {
    private static final MethodDescriptor<Empty, BytesValue> LARGE = MethodDescriptor.<Empty, BytesValue>newBuilder()
            .setType(MethodType.UNARY)
            .setFullMethodName("test.Answers/Large")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
            .build();

    private final ManualClock clock = new ManualClock();
    private final ResponseBudget budget = ResponseBudgets.of(2 * ANSWER_BYTES, clock);
    private final BindableService answers = () -> ServerServiceDefinition.builder("test.Answers")
            .addMethod(LARGE, ServerCalls.asyncUnaryCall((request, caller) -> {
                caller.onNext(BytesValue.of(ByteString.copyFrom(new byte[ANSWER_BYTES])));
                caller.onCompleted();
            }))
            .build();

    @RegisterExtension
    private final PacedGrpcServer server = new PacedGrpcServer(budget, answers);

    @Test
    void theyDoNotKeepTheirAnswers() throws Exception {
        try (FrozenReader caller = FrozenReader.ofGrpc(server.port(), LARGE.getFullMethodName())) {
            await().pollDelay(FrozenReader.TO_FREEZE)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isGreaterThan(ANSWER_BYTES));
            clock.advance(ResponseBudget.MAX_STALL);
            budget.tick();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }
}
