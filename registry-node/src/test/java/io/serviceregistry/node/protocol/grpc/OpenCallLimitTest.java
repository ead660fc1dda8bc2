package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OpenCallLimitTest {
    private static final int MAX_CALL_BYTES = 1 << 20;

    private final ResponseMemoryPool budget =
            new ResponseMemoryPool(1 << 20, MAX_CALL_BYTES, Runnable::run, new ManualClock());

    @RegisterExtension
    private final GrpcServerExtension server = new GrpcServerExtension(
            budget, () -> ServerServiceDefinition.builder("test.Empty").build());

    @Test
    void servesAHealthCheckWhileOrdinaryCallsAreRejected() {
        ConnectionSlot others = PlaintextFixtures.quotas()
                .clients()
                .acquire(InetAddress.getLoopbackAddress())
                .orElseThrow();
        budget.admit(others, MAX_CALL_BYTES + MAX_CALL_BYTES / 16, false, () -> {});
        ManagedChannel channel = SmallWindowChannel.to(server.port(), 16 << 10);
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
