package io.serviceregistry.node.protocol.grpc;

import static io.serviceregistry.node.net.listener.FrozenClient.RESPONSE_BYTES;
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
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests clients that request a large response and then stop reading their socket, so that not even a stream reset reaches them. */
@LongForm
class FrozenGrpcClientsIntegrationTest {
    private static final MethodDescriptor<Empty, BytesValue> LARGE = MethodDescriptor.<Empty, BytesValue>newBuilder()
            .setType(MethodType.UNARY)
            .setFullMethodName("test.Answers/Large")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
            .build();

    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(2 * RESPONSE_BYTES, clock);
    private final BindableService service = () -> ServerServiceDefinition.builder("test.Answers")
            .addMethod(LARGE, ServerCalls.asyncUnaryCall((request, caller) -> {
                caller.onNext(BytesValue.of(ByteString.copyFrom(new byte[RESPONSE_BYTES])));
                caller.onCompleted();
            }))
            .build();

    @RegisterExtension
    private final GrpcServerExtension server = new GrpcServerExtension(budget, service);

    @Test
    void aFrozenClientDoesNotRetainResponseMemory() throws Exception {
        try (FrozenClient caller = FrozenClient.ofGrpc(server.port(), LARGE.getFullMethodName())) {
            await().pollDelay(FrozenClient.BUFFER_FILL_TIME)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isGreaterThan(RESPONSE_BYTES));
            clock.advance(ResponseMemoryPool.MAX_STALL);
            budget.tick();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }
}
