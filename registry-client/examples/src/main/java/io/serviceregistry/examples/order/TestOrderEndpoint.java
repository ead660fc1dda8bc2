package io.serviceregistry.examples.order;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Places an order for each HTTP request to {@code /test-order}, so that a probe can see whether orders succeed. */
final class TestOrderEndpoint {
    private TestOrderEndpoint() {}

    /** Serves requests until the process exits. */
    static void start(InetSocketAddress address, Supplier<CompletableFuture<Status>> placeOrder) throws IOException {
        HttpServer server = HttpServer.create(address, 0);
        server.createContext("/test-order", exchange -> {
            var unused = placeOrder.get().thenAccept(status -> respond(exchange, status));
        });
        server.start();
    }

    private static void respond(HttpExchange exchange, Status status) {
        String text = status.isOk() ? "charged" : status.getCode() + ": " + status.getDescription();
        byte[] body = (text + '\n').getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(status.isOk() ? 200 : 502, body.length);
            exchange.getResponseBody().write(body);
        } catch (IOException e) {
            // The caller has stopped waiting.
        }
    }
}
