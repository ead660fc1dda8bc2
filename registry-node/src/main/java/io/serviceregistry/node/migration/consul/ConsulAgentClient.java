package io.serviceregistry.node.migration.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;

/**
 * A blocking client for a real Consul agent. Paths are relative to {@code /v1/}. Throws {@link IOException} if Consul is unreachable, and
 * {@link ConsulApiException} if it returns an error.
 */
record ConsulAgentClient(ExternalHttpClient http) {

    /** Maximum response size: about 20,000 instances of one service, or less if the heap is too small for their JSON tree. */
    private static final int MAX_BYTES =
            (int) Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** Limits the tree too. Consul's responses have about nine bytes for each token, but a list of short tags has only four. */
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(MAX_BYTES / 6).build())
            .build());

    /** The body of a Consul response and its {@code X-Consul-Index} header. */
    record Response(JsonNode json, String index) {}

    Response get(String path) throws IOException {
        HttpURLConnection response = http.send("GET", "/v1/" + path, null);
        JsonNode json = JSON.readTree(body(response));
        String index = response.getHeaderField("X-Consul-Index");
        if (index == null) {
            throw new IOException("the response has no X-Consul-Index header, so the server is not Consul");
        }
        return new Response(json, index);
    }

    void put(String path, JsonNode body) throws IOException {
        var unused = body(http.send("PUT", "/v1/" + path, body));
    }

    private static byte[] body(HttpURLConnection response) throws IOException {
        try (InputStream in = ExternalHttpClient.body(response)) {
            byte[] body = in.readNBytes(MAX_BYTES + 1);
            int status = response.getResponseCode();
            if (status != 200) {
                throw new ConsulApiException(
                        status, "Consul returned " + status + ' ' + MessageEscaper.quote(new String(body, UTF_8)));
            }
            if (body.length > MAX_BYTES) {
                throw ConsulApiException.invalid("the response exceeds " + MAX_BYTES + " bytes");
            }
            return body;
        }
    }
}
