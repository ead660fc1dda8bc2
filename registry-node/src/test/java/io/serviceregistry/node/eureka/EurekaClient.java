package io.serviceregistry.node.eureka;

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
public record EurekaClient(String base, Map<String, String> headers) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** An HTTP response with its body decompressed. */
    public record Answer(int status, Map<String, List<String>> headers, String body) {
        public JsonNode json() {
            return parse(body);
        }

        public List<String> all(String field) {
            return json().findValuesAsText(field);
        }

        public String hash() {
            return json().at("/applications/apps__hashcode").asText();
        }
    }

    public EurekaClient(String base) {
        this(base, Map.of("accept", "application/json", "accept-encoding", "gzip"));
    }

    static JsonNode parse(String json) {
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

    public EurekaClient with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new EurekaClient(base, more);
    }

    public EurekaClient showing(String password) {
        return with(
                "authorization", "Basic " + Base64.getEncoder().encodeToString(("any:" + password).getBytes(UTF_8)));
    }

    public void register(String path, String fields) {
        register(instance(path, fields));
    }

    void register(JsonNode instance) {
        Answer answer = send("POST", "/apps/" + instance.path("app").asText(), "{\"instance\":" + instance + '}');
        assertThat(answer.status()).as(answer.body()).isEqualTo(204);
    }

    public Answer get(String path) {
        return send("GET", path, "");
    }

    public int status(String method, String path) {
        return send(method, path, "").status();
    }

    Answer send(String method, String path, String body) {
        return send(method, path, body.getBytes(UTF_8));
    }

    Answer send(String method, String path, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        try {
            HttpResponse<byte[]> answer = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            byte[] bytes = answer.headers().firstValue("content-encoding").isPresent()
                    ? new GZIPInputStream(new ByteArrayInputStream(answer.body())).readAllBytes()
                    : answer.body();
            return new Answer(answer.statusCode(), answer.headers().map(), new String(bytes, UTF_8));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(method + ' ' + path, e);
        }
    }
}
