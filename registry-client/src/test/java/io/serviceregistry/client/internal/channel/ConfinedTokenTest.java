package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DescribeSignOnRequest;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests carry a confined token, as a node sees them. */
class ConfinedTokenTest {
    private final RecordingAccessService access = new RecordingAccessService();
    private final ScriptedNode node =
            new ScriptedNode("n1", server -> server.addService(access).intercept(access));
    private final RegistryClient client = RegistryClient.builder()
            .addresses(List.of(node.address()))
            .learnMembers(false)
            .attemptTimeout(Duration.ofSeconds(10))
            .confinedToken(() -> "secret", "prod", 7)
            .build();

    private static final class RecordingAccessService extends AccessServiceGrpc.AccessServiceImplBase
            implements ServerInterceptor {
        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile ResponseHeader header = ids("prod", 7);

        @Override
        public void describeSignOn(DescribeSignOnRequest request, StreamObserver<DescribeSignOnResponse> observer) {
            observer.onNext(
                    DescribeSignOnResponse.newBuilder().setHeader(header).build());
            observer.onCompleted();
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            calls.add(call.getMethodDescriptor().getBareMethodName()
                    + (headers.keys().contains("authorization") ? " with token" : ""));
            return next.startCall(call, headers);
        }
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void eachConnectionIsVerifiedOnce() {
        AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod());
        AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod());
        assertThat(access.calls).containsExactly("DescribeSignOn", "Status with token", "Status with token");

        node.stop();
        access.calls.clear();
        access.header = ids("prod", 8);
        node.restart();
        assertThatThrownBy(() -> AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod()))
                .hasMessageContaining("another cluster");
        assertThat(access.calls).containsOnly("DescribeSignOn");
    }

    @ParameterizedTest
    @CsvSource({
        "test, 7, another cluster than prod",
        "prod, 8, another cluster with the id prod",
        "prod, 0, bootstrap id yet"
    })
    void aNodeReceivesTheTokenOnlyAfterItReportsBothIds(String clusterId, long foundingId, String reason) {
        access.header = ids(clusterId, foundingId);

        assertThatThrownBy(() -> AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod()))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(reason);
        assertThat(access.calls).containsOnly("DescribeSignOn");

        access.header = ids("prod", 7);
        AdminCalls.of(client).at(node.address()).call(AdminServiceGrpc.getStatusMethod());
        assertThat(access.calls).endsWith("Status with token");
    }

    private static ResponseHeader ids(String clusterId, long foundingId) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setFoundingId(foundingId)
                .build();
    }
}
