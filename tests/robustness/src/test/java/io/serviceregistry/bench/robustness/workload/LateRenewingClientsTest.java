package io.serviceregistry.bench.robustness.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** Tests that the late-renewing clients cannot lose a lease through their own retries, which would be reported as a registry bug. */
class LateRenewingClientsTest {
    private final List<RegisterRequest> attempts = new CopyOnWriteArrayList<>();

    @Test
    void retriesARegistrationWithTheSameRequestId() throws IOException {
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))
                .addService(new FailFirstAttempt())
                .build()
                .start();
        try (SingleNodeClient node =
                new SingleNodeClient("n1", "127.0.0.1:" + server.getPort(), ClientCredentials.NONE, Runnable::run)) {
            LateRenewingClients clients = new LateRenewingClients(
                    List.of(node), Set.of(), Executors.newSingleThreadScheduledExecutor(), new Random(1));
            clients.stop(); // prevents renewals, so the timer starts no thread
            clients.register(1);
        } finally {
            server.shutdownNow();
        }

        assertThat(attempts)
                .hasSizeGreaterThan(1)
                .containsOnly(attempts.get(0))
                .allMatch(RegisterRequest::hasRequestId);
    }

    private final class FailFirstAttempt extends RegistrationServiceGrpc.RegistrationServiceImplBase {
        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> response) {
            attempts.add(request);
            if (attempts.size() == 1) {
                response.onError(Status.DEADLINE_EXCEEDED.asException());
                return;
            }
            response.onNext(RegisterResponse.newBuilder().setLeaseId(1).build());
            response.onCompleted();
        }
    }
}
