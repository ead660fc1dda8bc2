package io.serviceregistry.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Receives the redirect that ends a sign-in in the browser. Any web page and any local user can call it, so it ignores requests without
 * the state of its sign-in. Thread-safe.
 */
final class LoopbackRedirect implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String PATH = "/callback";

    /** A fixed port, because some providers compare it with the registered one, against RFC 8252. If it is in use, any other is tried. */
    private static final int PREFERRED_PORT = 7250;

    private final BlockingQueue<Map<String, String>> responses = new ArrayBlockingQueue<>(1);
    private final HttpServer server;

    LoopbackRedirect(String state) throws IOException {
        server = bind();
        server.createContext(PATH, exchange -> handle(exchange, state));
        server.start();
    }

    String uri() {
        return "http://" + HOST + ':' + server.getAddress().getPort() + PATH;
    }

    /** Returns the parameters of the redirect, or empty if none has arrived within the timeout. */
    Optional<Map<String, String>> poll(Duration timeout) throws InterruptedException {
        return Optional.ofNullable(responses.poll(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private static HttpServer bind() throws IOException {
        try {
            return HttpServer.create(new InetSocketAddress(HOST, PREFERRED_PORT), 0);
        } catch (BindException e) {
            return HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        }
    }

    private void handle(HttpExchange exchange, String state) throws IOException {
        Map<String, String> query = new HashMap<>();
        new QueryStringDecoder(exchange.getRequestURI())
                .parameters()
                .forEach((name, values) -> query.put(name, values.get(0)));
        boolean expected = state.equals(query.get("state"));
        byte[] text = (expected
                        ? "You can close this page. registryctl shows the result in your terminal.\n"
                        : "This is not the sign-in for which registryctl is waiting. Open the link in your terminal.\n")
                .getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.sendResponseHeaders(expected ? 200 : 400, text.length);
            exchange.getResponseBody().write(text);
        } finally {
            // After the response, because the server stops once it has the result.
            if (expected) {
                var unused = responses.offer(query); // only the first counts
            }
        }
    }
}
