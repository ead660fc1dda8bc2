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
class OrderPlacerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String CHARGED = "orders 1, failed 0 | p1 1";

    private enum CrashPoint {
        BEFORE_THE_RESPONSE,
        AFTER_THE_HEADERS,
        AFTER_THE_MESSAGE,
        NEVER
    }

    @Test
    void chargesAnOrderOnceWhereverTheResponseBreaksOff() throws IOException {
        assertThat(oneOrder(true, CrashPoint.BEFORE_THE_RESPONSE, CrashPoint.NEVER))
                .isEqualTo(CHARGED);
        assertThat(oneOrder(true, CrashPoint.AFTER_THE_HEADERS, CrashPoint.NEVER))
                .isEqualTo(CHARGED);
        assertThat(oneOrder(true, CrashPoint.AFTER_THE_MESSAGE)).isEqualTo(CHARGED);
    }

    @Test
    void retriesABrokenResponseAtMostOnce() throws IOException {
        assertThat(oneOrder(true, CrashPoint.AFTER_THE_HEADERS, CrashPoint.AFTER_THE_HEADERS, CrashPoint.NEVER))
                .startsWith("orders 1, failed 1");
        assertThat(oneOrder(false, CrashPoint.AFTER_THE_HEADERS, CrashPoint.NEVER))
                .startsWith("orders 1, failed 1");
    }

    @Test
    void placesNoOrderBeforeAPaymentInstanceIsReachable() {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .usePlaintext()
                .build();
        try {
            OrderStats stats = new OrderStats();
            OrderPlacer orders = new OrderPlacer(channel, false, stats);
            orders.placeOnceConnected();
            orders.awaitCompletion(TIMEOUT);
            assertThat(stats.summarizeAndReset()).startsWith("orders 0, failed 0");
        } finally {
            channel.shutdownNow();
        }
    }

    private static String oneOrder(boolean mayRetry, CrashPoint... attempts) throws IOException {
        Queue<CrashPoint> script = new ConcurrentLinkedQueue<>(List.of(attempts));
        ServerCallHandler<ChargeRequest, ChargeResponse> payment = (call, headers) -> {
            respond(call, script.remove());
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
                .defaultServiceConfig(
                        PaymentServiceConfig.serviceConfig("round_robin", PaymentServiceConfig.MAX_ATTEMPTS, TIMEOUT))
                .build();
        try {
            OrderStats stats = new OrderStats();
            OrderPlacer orders = new OrderPlacer(channel, mayRetry, stats);
            var unused = orders.place();
            orders.awaitCompletion(TIMEOUT);
            return stats.summarizeAndReset();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static void respond(ServerCall<ChargeRequest, ChargeResponse> call, CrashPoint crashPoint) {
        if (crashPoint != CrashPoint.BEFORE_THE_RESPONSE) {
            call.sendHeaders(new Metadata());
        }
        if (crashPoint == CrashPoint.AFTER_THE_MESSAGE || crashPoint == CrashPoint.NEVER) {
            call.sendMessage(ChargeResponse.newBuilder().setChargedBy("p1").build());
        }
        call.close(crashPoint == CrashPoint.NEVER ? Status.OK : Status.UNAVAILABLE, new Metadata());
    }
}
