package io.serviceregistry.node.protocol.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/** A test client for the Eureka API. JSON is written with single quotes. */
public record EurekaTestClient(String base, Map<String, String> headers) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** An HTTP response with its body decompressed. */
    public record Response(int status, Map<String, List<String>> headers, String body) {
        public JsonNode json() {
            return parse(body);
        }

        public List<String> findValues(String field) {
            return json().findValuesAsText(field);
        }

        public String hash() {
            return json().at("/applications/apps__hashcode").asText();
        }
    }

    public EurekaTestClient(String base) {
        this(base, Map.of("accept", "application/json", "accept-encoding", "gzip"));
    }

    public static JsonNode parse(String json) {
        try {
            return JSON.readTree(json.replace('\'', '"'));
        } catch (IOException e) {
            throw new AssertionError(json, e);
        }
    }

    /** Returns the JSON of the instance {@code APP/id}, with {@code fields} added to or replacing the defaults. */
    public static ObjectNode instance(String path, String fields) {
        String[] names = path.split("/", 2);
        ObjectNode json = (ObjectNode) parse("{'hostName': 'h1', 'ipAddr': '10.0.0.7', 'port': {'$': 8080},"
                + " 'dataCenterInfo': {'name': 'MyOwn'}, 'lastDirtyTimestamp': 100}");
        return json.put("app", names[0]).put("instanceId", names[1]).setAll((ObjectNode) parse('{' + fields + '}'));
    }

    public EurekaTestClient with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new EurekaTestClient(base, more);
    }

    public EurekaTestClient withPassword(String password) {
        return with(
                "authorization", "Basic " + Base64.getEncoder().encodeToString(("any:" + password).getBytes(UTF_8)));
    }

    public void register(String path, String fields) {
        register(instance(path, fields));
    }

    void register(JsonNode instance) {
        Response response = send("POST", "/apps/" + instance.path("app").asText(), "{\"instance\":" + instance + '}');
        assertThat(response.status()).as(response.body()).isEqualTo(204);
    }

    public Response get(String path) {
        return send("GET", path, "");
    }

    public int status(String method, String path) {
        return send(method, path, "").status();
    }

    public Response send(String method, String path, String body) {
        return send(method, path, body.getBytes(UTF_8));
    }

    Response send(String method, String path, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        try {
            HttpResponse<byte[]> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            byte[] bytes = response.headers().firstValue("content-encoding").isPresent()
                    ? new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes()
                    : response.body();
            return new Response(response.statusCode(), response.headers().map(), new String(bytes, UTF_8));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(method + ' ' + path, e);
        }
    }
}
