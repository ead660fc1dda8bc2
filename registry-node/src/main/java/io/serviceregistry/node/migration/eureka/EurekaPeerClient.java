package io.serviceregistry.node.migration.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.eureka.EurekaRoutes;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A blocking client that calls a real Eureka server as a replication peer. */
record EurekaPeerClient(ExternalHttpClient http) {
    /** Maximum size of a Eureka server's full list: about 250,000 instances, which are parsed one at a time. */
    private static final long MAX_LIST_BYTES = 256 << 20;

    /** Maximum size of the response to a replication batch, which may contain an instance for each call. */
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    /** Maximum number of tokens in the tree of one instance, or of the response to a batch. */
    private static final int MAX_TREE_TOKENS = 131_072;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(MAX_LIST_BYTES)
                    .build())
            .build());

    static EurekaPeerClient of(ServerUrl url) {
        Map<String, String> headers = new HashMap<>(Map.of("Accept", "application/json", "Accept-Encoding", "gzip"));
        headers.put(EurekaRoutes.REPLICATION_HEADER, "true");
        if (!url.userInfo().isEmpty()) {
            headers.put(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(url.userInfo().getBytes(UTF_8)));
        }
        return new EurekaPeerClient(new ExternalHttpClient(url, Duration.ofSeconds(2), headers));
    }

    /** Returns the JSON of one call in a replication batch. */
    static ObjectNode call(String action, EurekaInstance instance) {
        ObjectNode call = JSON.createObjectNode()
                .put("action", action)
                .put("appName", instance.app())
                .put("id", instance.id())
                .put("lastDirtyTimestamp", instance.dirtyMillis())
                .put("status", (action.equals("StatusUpdate") ? instance.override() : instance.status()).name());
        return action.equals("Register") ? call.set("instanceInfo", instance.json()) : call;
    }

    /**
     * Sends a replication batch and returns the HTTP status of each call. A batch that is rejected as invalid or too large is bisected
     * until the offending call is isolated.
     */
    List<Integer> send(List<ObjectNode> calls) throws IOException {
        if (calls.isEmpty()) {
            return List.of();
        }
        ObjectNode batch = JSON.createObjectNode();
        batch.putArray("replicationList").addAll(calls);
        HttpURLConnection connection = http.send("POST", "/peerreplication/batch/", batch);
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_BAD_REQUEST || status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
            connection.disconnect();
            int half = calls.size() / 2;
            return half == 0
                    ? List.of(status)
                    : Stream.concat(
                                    send(calls.subList(0, half)).stream(),
                                    send(calls.subList(half, calls.size())).stream())
                            .toList();
        }
        List<Integer> statuses = new ArrayList<>();
        try (InputStream response = responseBody(connection);
                JsonParser json = JSON.createParser(response.readNBytes(MAX_RESPONSE_BYTES))) {
            readTree(json)
                    .path("responseList")
                    .forEach(each -> statuses.add(each.path("statusCode").asInt()));
        }
        if (statuses.size() != calls.size()) {
            throw new IOException("the response has results for " + statuses.size() + " of " + calls.size() + " calls");
        }
        return statuses;
    }

    /** Receives the instances of a Eureka server's list one at a time. */
    interface InstanceConsumer {
        void accept(JsonNode instance) throws IOException;
    }

    /** Fetches the server's full list and passes each instance to the consumer. */
    void fetch(InstanceConsumer instances) throws IOException {
        try (InputStream response = responseBody(http.send("GET", "/apps/", null));
                JsonParser json = JSON.createParser(response)) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.START_ARRAY && "instance".equals(json.currentName())) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        instances.accept(readTree(json));
                    }
                }
            }
        }
    }

    /** Reads one value. Jackson's own limit on tokens would apply to the whole list. */
    private static JsonNode readTree(JsonParser json) throws IOException {
        JsonNode tree = JSON.readTree(new JsonParserDelegate(json) {
            private int tokens;

            @Override
            public JsonToken nextToken() throws IOException {
                if (++tokens > MAX_TREE_TOKENS) {
                    throw new IOException("a value in the response has more than " + MAX_TREE_TOKENS + " JSON tokens");
                }
                return super.nextToken();
            }
        });
        return tree == null ? MissingNode.getInstance() : tree;
    }

    private static InputStream responseBody(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status != HttpURLConnection.HTTP_OK) {
            connection.disconnect();
            throw new IOException(connection.getURL().getPath() + " returned status " + status);
        }
        return ExternalHttpClient.body(connection);
    }
}
