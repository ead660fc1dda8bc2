package io.serviceregistry.node.sync.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.protocol.consul.ConsulResponses;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;

/** A blocking HTTP client for a real Consul agent. Sends the URL's password as the ACL token, and therefore follows no redirects. */
public record HttpConsulAgentClient(ServerUrl url) implements ConsulAgentClient {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Maximum response size: about 20,000 instances of one service, or less if the heap is too small for their JSON tree. */
    private static final int MAX_BYTES =
            (int) Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

    @Override
    public Response get(String path) throws IOException {
        HttpURLConnection connection = open("GET", path);
        JsonNode json = JSON.readTree(body(connection));
        String index = connection.getHeaderField("X-Consul-Index");
        if (index == null) {
            throw new IOException("the response has no X-Consul-Index header, so the server is not Consul");
        }
        return new Response(json, index);
    }

    @Override
    public void put(String path, JsonNode body) throws IOException {
        HttpURLConnection connection = open("PUT", path);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(ConsulResponses.bytes(body));
        }
        var unused = body(connection);
    }

    /** Opens a connection with {@code HttpURLConnection}, because {@code java.net.http} rejects host names with an underscore. */
    private HttpURLConnection open(String method, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + "/v1/" + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setRequestProperty("X-Consul-Token", url.password().strip());
        return connection;
    }

    private static byte[] body(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            byte[] body = in == null ? new byte[0] : in.readNBytes(MAX_BYTES + 1);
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
