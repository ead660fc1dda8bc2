package io.serviceregistry.bench.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.Credentials;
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
class LateHoldersTest {
    private final List<RegisterRequest> tries = new CopyOnWriteArrayList<>();

    @Test
    void aRegistrationThatIsTriedAgainIsOneRequestWhicheverTryComesLast() throws IOException {
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))
                .addService(new AnsweringTheSecondTry())
                .build()
                .start();
        try (NodeCalls node = new NodeCalls("n1", "127.0.0.1:" + server.getPort(), Credentials.NONE, Runnable::run)) {
            LateHolders holders = new LateHolders(
                    List.of(node), Set.of(), Executors.newSingleThreadScheduledExecutor(), new Random(1));
            holders.stop(); // prevents renewals, so the timer starts no thread
            holders.register(1);
        } finally {
            server.shutdownNow();
        }

        assertThat(tries).hasSizeGreaterThan(1).containsOnly(tries.get(0)).allMatch(RegisterRequest::hasRequestId);
    }

    private final class AnsweringTheSecondTry extends RegistrationServiceGrpc.RegistrationServiceImplBase {
        @Override
        public void register(RegisterRequest request, StreamObserver<RegisterResponse> answer) {
            tries.add(request);
            if (tries.size() == 1) {
                answer.onError(Status.DEADLINE_EXCEEDED.asException());
                return;
            }
            answer.onNext(RegisterResponse.newBuilder().setLeaseId(1).build());
            answer.onCompleted();
        }
    }
}
