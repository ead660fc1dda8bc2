package io.serviceregistry.node.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.http.HttpDoor;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests responses whose client disconnects while they are queued for JSON serialization. */
class GoneCallersTest {
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger made = new AtomicInteger();

    @Test
    void nothingIsMadeForWhoHasGone() throws Exception {
        try (HttpDoor door = HttpDoor.open(all -> new RestRoutes(new Status(), "local", waiting::add, new Random(1)))) {
            WebClient client = WebClient.of("h2c://127.0.0.1:" + door.port());
            HttpResponse gone = client.get("/v1/status");
            await().untilAsserted(() -> assertThat(waiting).hasSize(1));
            gone.abort();
            CompletableFuture<?> stays = client.get("/v1/status").aggregate();
            // By now the server has also seen the first request's cancellation.
            await().untilAsserted(() -> assertThat(waiting).hasSize(2));
            waiting.forEach(Runnable::run);
            stays.join();
            assertThat(made).hasValue(1);
        }
    }

    private final class Status implements SchemaCalls {
        @Override
        public Message.Builder request(MethodDescriptor method) {
            return StatusRequest.newBuilder();
        }

        @Override
        public CompletableFuture<Supplier<Message>> call(
                Caller from, Reservation reservation, MethodDescriptor method, Message request) {
            return CompletableFuture.completedFuture(() -> {
                made.incrementAndGet();
                return StatusResponse.getDefaultInstance();
            });
        }

        @Override
        public Stream open(
                Caller from, Reservation reservation, MethodDescriptor method, Message request, Reader reader) {
            throw new IllegalArgumentException(method + " (expected: one that answers once)");
        }
    }
}
