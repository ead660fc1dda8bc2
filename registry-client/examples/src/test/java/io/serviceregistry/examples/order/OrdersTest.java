package io.serviceregistry.examples.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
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

/** Simulates a payment instance that dies at each step of its response. A real kill would hit these moments only rarely. */
class OrdersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String CHARGED = "orders 1, failed 0 | p1 1";

    private enum Dies {
        BEFORE_ITS_ANSWER,
        AFTER_THE_HEADERS,
        AFTER_THE_MESSAGE,
        NOT
    }

    @Test
    void anOrderIsChargedOnceWhereverTheAnswerBreaksOff() throws IOException {
        assertThat(oneOrder(true, Dies.BEFORE_ITS_ANSWER, Dies.NOT)).isEqualTo(CHARGED);
        assertThat(oneOrder(true, Dies.AFTER_THE_HEADERS, Dies.NOT)).isEqualTo(CHARGED);
        assertThat(oneOrder(true, Dies.AFTER_THE_MESSAGE)).isEqualTo(CHARGED);
    }

    @Test
    void repeatingHasAnEnd() throws IOException {
        assertThat(oneOrder(true, Dies.AFTER_THE_HEADERS, Dies.AFTER_THE_HEADERS, Dies.NOT))
                .startsWith("orders 1, failed 1");
        assertThat(oneOrder(false, Dies.AFTER_THE_HEADERS, Dies.NOT)).startsWith("orders 1, failed 1");
    }

    private static String oneOrder(boolean mayRepeat, Dies... attempts) throws IOException {
        Queue<Dies> script = new ConcurrentLinkedQueue<>(List.of(attempts));
        ServerCallHandler<ChargeRequest, ChargeResponse> payment = (call, headers) -> {
            answer(call, script.remove());
            return new ServerCall.Listener<>() {};
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(PaymentServiceGrpc.SERVICE_NAME)
                        .addMethod(PaymentServiceGrpc.getChargeMethod(), payment)
                        .build())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .defaultServiceConfig(PaymentCalls.serviceConfig(PaymentCalls.MAX_ATTEMPTS, PATIENCE))
                .build();
        try {
            Tally tally = new Tally();
            Orders orders = new Orders(channel, mayRepeat, tally);
            orders.place();
            orders.finish(PATIENCE);
            return tally.take();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static void answer(ServerCall<ChargeRequest, ChargeResponse> call, Dies dies) {
        if (dies != Dies.BEFORE_ITS_ANSWER) {
            call.sendHeaders(new Metadata());
        }
        if (dies == Dies.AFTER_THE_MESSAGE || dies == Dies.NOT) {
            call.sendMessage(ChargeResponse.newBuilder().setChargedBy("p1").build());
        }
        call.close(dies == Dies.NOT ? Status.OK : Status.UNAVAILABLE, new Metadata());
    }
}
