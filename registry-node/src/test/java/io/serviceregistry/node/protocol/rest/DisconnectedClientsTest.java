package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests responses whose client disconnects while they are queued for JSON serialization. */
class DisconnectedClientsTest {
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger built = new AtomicInteger();

    @Test
    void buildsNoResponseForADisconnectedClient() throws Exception {
        try (HttpServerFixture http =
                HttpServerFixture.open(all -> new RestRoutes(new Status(), "local", waiting::add, new Random(1)))) {
            WebClient client = WebClient.of("h2c://127.0.0.1:" + http.port());
            HttpResponse aborted = client.get("/v1/status");
            await().untilAsserted(() -> assertThat(waiting).hasSize(1));
            aborted.abort();
            CompletableFuture<?> kept = client.get("/v1/status").aggregate();
            // By now the server has also seen the first request's cancellation.
            await().untilAsserted(() -> assertThat(waiting).hasSize(2));
            waiting.forEach(Runnable::run);
            kept.join();
            assertThat(built).hasValue(1);
        }
    }

    private final class Status implements ApiMethodInvoker {
        @Override
        public Message.Builder newRequest(MethodDescriptor method) {
            return StatusRequest.newBuilder();
        }

        @Override
        public CompletableFuture<Supplier<Message>> call(
                ApiCaller from,
                MemoryReservation reservation,
                MethodDescriptor method,
                Message request,
                CompletionStage<?> ended) {
            return CompletableFuture.completedFuture(() -> {
                built.incrementAndGet();
                return StatusResponse.getDefaultInstance();
            });
        }

        @Override
        public StreamingCall open(
                ApiCaller from,
                MemoryReservation reservation,
                MethodDescriptor method,
                Message request,
                ResponseReader reader) {
            throw new IllegalArgumentException(method + " (expected: one that answers once)");
        }
    }
}
