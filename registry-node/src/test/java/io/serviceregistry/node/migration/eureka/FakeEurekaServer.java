package io.serviceregistry.node.migration.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;

/** A fake Eureka server that implements the password-protected peer replication API. Stores instances by id. */
public final class FakeEurekaServer implements AutoCloseable {
    public final Map<String, JsonNode> instances = new ConcurrentHashMap<>();
    public volatile boolean unavailable;

    /** A replication batch that contains this text gets status 400. */
    volatile String rejectedText = "\0";

    /** A replication batch that contains this text is applied, but gets status 504. */
    volatile String timeoutText = "\0";

    /** The status overrides, keyed by instance id alone as in a real Eureka server. */
    final Map<String, String> overrides = new ConcurrentHashMap<>();

    /** The status of each {@code APP/id}, with overrides applied. */
    final Map<String, String> statuses = new ConcurrentHashMap<>();

    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final HttpServer server;

    public FakeEurekaServer() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext(
                "/eureka/apps/",
                exchange -> respond(
                        exchange,
                        body -> "{\"applications\": {\"application\": [{\"instance\": " + instances.values() + "}]}}"));
        server.createContext("/eureka/peerreplication/batch/", exchange -> respond(exchange, this::batch));
        server.start();
    }

    public String url() {
        return "http://ana:p%40ss@localhost:" + server.getAddress().getPort() + "/eureka/";
    }

    /** Adds an instance whose lease never expires. */
    public void addLiveInstance(String path, String fields) {
        ObjectNode instance = EurekaTestClient.instance(path, fields);
        instance.putObject("leaseInfo").put("durationInSecs", 3_600).put("lastRenewalTimestamp", Long.MAX_VALUE / 2);
        instances.put(instance.path("instanceId").asText(), instance);
    }

    /** Returns the replication calls received since the previous invocation, each as an action and an instance id. */
    List<String> calls() {
        List<String> since = new ArrayList<>();
        calls.drainTo(since);
        return since;
    }

    private void respond(HttpExchange exchange, UnaryOperator<String> handler) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean served = !unavailable
                    && !body.contains(rejectedText)
                    && "Basic YW5hOnBAc3M=".equals(exchange.getRequestHeaders().getFirst("authorization"))
                    && "true".equals(exchange.getRequestHeaders().getFirst("x-netflix-discovery-replication"));
            byte[] bytes = (served ? handler.apply(body) : "<html>").getBytes(UTF_8);
            int status = body.contains(rejectedText) ? 400 : body.contains(timeoutText) ? 504 : served ? 200 : 503;
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private String batch(String body) {
        List<String> results = new ArrayList<>();
        EurekaTestClient.parse(body)
                .path("replicationList")
                .forEach(call -> results.add("{\"statusCode\":" + applyCall(call) + '}'));
        return "{\"responseList\":" + results + '}';
    }

    private int applyCall(JsonNode call) {
        String id = call.path("id").asText();
        String action = call.path("action").asText();
        calls.add(action + ' ' + id);
        applyStatus(action, id, call);
        JsonNode existing = instances.get(id);
        long newer = existing == null
                ? 1
                : call.path("lastDirtyTimestamp").asLong()
                        - existing.path("lastDirtyTimestamp").asLong();
        if (action.equals("Register") && newer >= 0) {
            instances.put(id, call.path("instanceInfo"));
        } else if (action.equals("Cancel")) {
            instances.remove(id);
        } else if (action.equals("Heartbeat") && newer != 0) {
            return newer > 0 ? 404 : 409;
        }
        return 200;
    }

    private void applyStatus(String action, String id, JsonNode call) {
        String path = call.path("appName").asText() + '/' + id;
        String status = call.path("status").asText();
        String override = call.at("/instanceInfo/overriddenStatus").asText("UNKNOWN");
        switch (action) {
            case "StatusUpdate" -> overrides.put(id, status);
            case "DeleteStatusOverride", "Cancel" -> overrides.remove(id);
            case "Heartbeat" ->
                statuses.computeIfPresent(path, (any, previous) -> overrides.getOrDefault(id, previous));
            default -> {
                if (!override.equals("UNKNOWN")) {
                    overrides.putIfAbsent(id, override);
                }
                statuses.put(path, overrides.getOrDefault(id, status));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
