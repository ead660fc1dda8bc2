package io.serviceregistry.node.protocol.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.net.limits.ParsedRequestPools;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RawGrpcCall;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import java.util.Collections;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init") // initialized in @BeforeEach
class LimitedRequestParserTest {
    /** A registration that is too large to be parsed for an unknown caller, and invalid once it is parsed. */
    private static final byte[] LARGE = RegisterRequest.newBuilder()
            .setInstance(InstanceSpec.newBuilder().addAllTags(Collections.nCopies(5_000, "a")))
            .build()
            .toByteArray();

    private GrpcApiFixture node;

    @BeforeEach
    void open() throws Exception {
        node = GrpcApiFixture.open();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Register", "KeepAlive"})
    void reportsACostlyOrMalformedMessageAsTheCallersError(String method) {
        assertThat(send("", method, bytes("\170\0".repeat(ProtobufValueCounter.MAX_VALUES + 1))))
                .startsWith("INVALID_ARGUMENT INVALID_FIELD: request: too many values");
        assertThat(send("", method, bytes("\173".repeat(400_000))))
                .startsWith("INVALID_ARGUMENT INVALID_FIELD: request: malformed, or nested too deeply");
        assertThat(send("", method, bytes("\22\11cut")))
                .startsWith("INVALID_ARGUMENT INVALID_FIELD: request: malformed");
        assertThat(send("", method, new byte[GrpcApiFixture.LIMITS.maxRequestBytes() + 1]))
                .startsWith("RESOURCE_EXHAUSTED");
    }

    @Test
    void countsTheElementsOfAPackedList() {
        assertThat(send("", "Renew", renewal(10_000))).isEqualTo("OK null");
        assertThat(send("", "Renew", renewal(ProtobufValueCounter.MAX_VALUES))).contains("too many values");
    }

    @Test
    void parsesALargeRequestOnlyForAKnownCaller() {
        node.applyAsOperator(new SetClosed(true), AuthFixtures.grant("root", AccessRule.EVERYTHING));

        assertThat(send("", "Register", LARGE)).startsWith("UNAUTHENTICATED");
        assertThat(send(AuthFixtures.token("stranger"), "Register", LARGE)).startsWith("UNAUTHENTICATED");
        assertThat(send(AuthFixtures.token("root"), "Register", LARGE)).startsWith("INVALID_ARGUMENT");
    }

    @Test
    void acceptsATokenThatOnlyTheLeaderKnows() {
        node.applyAsOperator(new SetClosed(true));
        node.beforeBarrier = () -> node.applyAsOperator(AuthFixtures.grant("new", AccessRule.EVERYTHING));

        assertThat(send(AuthFixtures.token("new"), "Register", LARGE)).startsWith("INVALID_ARGUMENT");
    }

    @Test
    void anOpenWatchHoldsNoMemoryForLargeRequests() {
        ClientCall<HealthCheckRequest, HealthCheckResponse> call =
                node.channel("").newCall(HealthGrpc.getWatchMethod(), CallOptions.DEFAULT);
        UnknownFieldSet.Field padding = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(new byte[500_000]))
                .build();
        HealthCheckRequest padded = HealthCheckRequest.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(15, padding).build())
                .build();

        assertThat(ClientCalls.blockingServerStreamingCall(call, padded).hasNext())
                .isTrue();

        await().ignoreException(RequestMemoryException.class)
                .untilAsserted(
                        () -> ParsedRequestPools.fill(node.listener.quota()).close());
        call.cancel("done", null);
    }

    private String send(String token, String method, byte[] request) {
        Status status = RawGrpcCall.send(
                        node.channel(token),
                        MethodDescriptor.generateFullMethodName(RegistrationServiceGrpc.SERVICE_NAME, method),
                        CallOptions.DEFAULT.withCompression("gzip"),
                        request)
                .join();
        return status.getCode() + " " + status.getDescription();
    }

    private static byte[] renewal(int leases) {
        return RenewRequest.newBuilder()
                .addAllLeaseIds(LongStream.rangeClosed(1, leases).boxed().toList())
                .build()
                .toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
