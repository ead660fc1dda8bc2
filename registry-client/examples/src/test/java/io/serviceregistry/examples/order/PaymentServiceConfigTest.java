package io.serviceregistry.examples.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.examples.proto.v1.ChargeRequest;
import io.serviceregistry.examples.proto.v1.ChargeResponse;
import io.serviceregistry.examples.proto.v1.PaymentServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class PaymentServiceConfigTest {

    /** Simulates a call on a connection that has closed before gRPC notices. A real kill would hit this window only rarely. */
    @Test
    void retriesAChargeOnAJustClosedConnection() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FailingAtFirst())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .defaultServiceConfig(PaymentServiceConfig.serviceConfig(
                        "round_robin", PaymentServiceConfig.MAX_ATTEMPTS, Duration.ofMinutes(3)))
                .build();
        try {
            assertThat(PaymentServiceGrpc.newBlockingStub(channel).charge(ChargeRequest.getDefaultInstance()))
                    .isEqualTo(ChargeResponse.getDefaultInstance());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    /** A payment service that fails like a killed instance, first with UNKNOWN and then with UNAVAILABLE, and then succeeds. */
    private static final class FailingAtFirst extends PaymentServiceGrpc.PaymentServiceImplBase {
        private final Queue<Status> failures = new ConcurrentLinkedQueue<>(
                List.of(Status.UNKNOWN.withDescription("channel closed"), Status.UNAVAILABLE));

        @Override
        public void charge(ChargeRequest request, StreamObserver<ChargeResponse> response) {
            Status failure = failures.poll();
            if (failure != null) {
                response.onError(failure.asException());
                return;
            }
            response.onNext(ChargeResponse.getDefaultInstance());
            response.onCompleted();
        }
    }
}
