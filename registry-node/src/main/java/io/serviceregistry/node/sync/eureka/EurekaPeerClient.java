package io.serviceregistry.node.sync.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.protocol.eureka.EurekaResponseFormat;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * A blocking client that calls a real Eureka server as a replication peer. Uses {@code HttpURLConnection}, because {@code java.net.http}
 * rejects host names with an underscore.
 */
public record EurekaPeerClient(ServerUrl url) {
    /** The header that marks a request as replication. A Eureka server does not replicate such a request further. */
    public static final String REPLICATION_HEADER = "x-netflix-discovery-replication";

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int READ_TIMEOUT_MILLIS = 10_000;

    /** Maximum size of a Eureka server's full list: about 250,000 instances, which are parsed one at a time. */
    private static final long MAX_LIST_BYTES = 256 << 20;

    /** Maximum size of the response to a replication batch, which may contain an instance for each call. */
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(MAX_LIST_BYTES)
                    .build())
            .build());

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
        ObjectNode batch = JSON.createObjectNode();
        batch.putArray("replicationList").addAll(calls);
        HttpURLConnection connection = open("/peerreplication/batch/");
        connection.setRequestProperty("Content-Type", EurekaResponseFormat.JSON.contentType());
        connection.setDoOutput(true);
        JSON.writeValue(connection.getOutputStream(), batch);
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
        try (InputStream response = responseBody(connection)) {
            JSON.readTree(response.readNBytes(MAX_RESPONSE_BYTES))
                    .path("responseList")
                    .forEach(each -> statuses.add(each.path("statusCode").asInt()));
        }
        if (statuses.size() != calls.size()) {
            throw new IOException("the response has results for " + statuses.size() + " of " + calls.size() + " calls");
        }
        return statuses;
    }

    /** Fetches the server's full list and passes each instance to the consumer. */
    void fetch(Consumer<JsonNode> instances) throws IOException {
        try (InputStream response = responseBody(open("/apps/"));
                JsonParser json = JSON.createParser(response)) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.START_ARRAY && "instance".equals(json.currentName())) {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        instances.accept(JSON.readTree(json));
                    }
                }
            }
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        connection.setReadTimeout(READ_TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false); // the password must not reach another server
        connection.setRequestProperty("Accept", EurekaResponseFormat.JSON.contentType());
        connection.setRequestProperty("Accept-Encoding", "gzip");
        connection.setRequestProperty(REPLICATION_HEADER, "true");
        if (!url.userInfo().isEmpty()) {
            connection.setRequestProperty(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(url.userInfo().getBytes(UTF_8)));
        }
        return connection;
    }

    private static InputStream responseBody(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status != HttpURLConnection.HTTP_OK) {
            connection.disconnect();
            throw new IOException(connection.getURL().getPath() + " returned status " + status);
        }
        InputStream body = connection.getInputStream();
        return "gzip".equalsIgnoreCase(connection.getContentEncoding()) ? new GZIPInputStream(body) : body;
    }
}
