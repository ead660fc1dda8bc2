package io.serviceregistry.cli.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** A Consul on a loopback socket that lists the service {@code web} with given entries, and ignores writes. */
public final class StubConsul implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private volatile String token = "";

    public StubConsul() throws IOException {
        this(HttpServer.create());
    }

    /** Serves on a server that is not bound yet, which may be one for HTTPS. */
    public StubConsul(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
        responses.put("/v1/catalog/services", "{'consul':[],'web':[]}");
        setEntries();
        server.createContext("/", this::serve);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Sets the entries of {@code health/service/web}, as JSON in single quotes. */
    public void setEntries(String... entries) {
        responses.put("/v1/health/service/web", '[' + String.join(",", entries) + ']');
    }

    public void requireToken(String required) {
        token = required;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String given =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Consul-Token"), "");
            String body = responses.getOrDefault(exchange.getRequestURI().getPath(), "{}");
            exchange.getResponseHeaders().add("X-Consul-Index", "1");
            exchange.getResponseHeaders().add("Connection", "close"); // avoids the delay of Nagle's algorithm
            exchange.sendResponseHeaders(given.equals(token) ? 200 : 403, 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
        }
    }
}
