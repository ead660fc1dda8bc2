package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.Plaintext;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OpenCallLimitTest {
    private static final int MAX_CALL_BYTES = 1 << 20;

    private final ResponseBudget budget = new ResponseBudget(1 << 20, MAX_CALL_BYTES, Runnable::run, new ManualClock());

    @RegisterExtension
    private final PacedGrpcServer server = new PacedGrpcServer(
            budget, () -> ServerServiceDefinition.builder("test.Empty").build());

    @Test
    void aHealthCheckIsAnsweredWhenOrdinaryCallsAreRejected() {
        Seat others = Plaintext.rooms()
                .clients()
                .enter(InetAddress.getLoopbackAddress())
                .orElseThrow();
        budget.admit(others, MAX_CALL_BYTES + MAX_CALL_BYTES / 16, false, () -> {});
        ManagedChannel channel = NarrowChannel.to(server.port(), 16 << 10);
        try {
            assertThat(HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo(ServingStatus.NOT_SERVING);
        } finally {
            channel.shutdownNow();
        }
    }
}
