package io.serviceregistry.cli.kubernetes.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeObject;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client of the Kubernetes API. Thread-safe. Every request has a deadline that includes its body, and none is retried. An error
 * response throws {@link KubeStatusException}. An interrupt throws {@link InterruptedIOException}, and the interrupt status is preserved.
 *
 * <p>After an error with {@code Retry-After}, further reads or writes throw that error at once until the delay has passed.
 */
public final class KubeApiClient implements KubeObjectWriter {
    /**
     * Accepts what the API server accepts. A user can store very long or deeply nested keys in {@code managedFields}, and with Jackson's
     * default limits one such object would make every list fail. The keys are not cached, because the cache would retain them.
     */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(DeadlineBodyStream.MAX_OBJECT_BYTES)
                    .maxNestingDepth(20_000) // the API server accepts 10,000 levels
                    .build())
            .build());

    /** For one object, whose tree can be thirty times as large as its text. An object of 1.5 MiB, the limit of etcd, has fewer tokens. */
    private static final StreamReadConstraints OBJECT_LIMITS =
            StreamReadConstraints.builder().maxTokenCount(1_000_000).build();

    private static final int PAGE_SIZE = 500;

    /** A complete list, and the resource version from which a watch continues it. */
    public record Listing(List<KubeObject> objects, String resourceVersion) {}

    /** Receives the events of one watch request, on the calling thread. */
    interface WatchHandler {
        /** Called when the API server has accepted the request. */
        void opened();

        void event(String type, JsonNode object) throws IOException;
    }

    private interface BodyReader<T> {
        T read(DeadlineBodyStream body) throws IOException;
    }

    private final String server;
    private final @Nullable Path tokenFile;
    private final Duration timeout;
    private final CliClock clock;
    private final HttpClient http;
    private final RetryAfterGate reads;
    private final RetryAfterGate writes; // separate, so that throttled exports do not stop the import

    /**
     * Creates a client.
     *
     * @param tls null for the JVM's trust store
     * @param tokenFile read for each request, because Kubernetes rotates the tokens of pods; null to send no token
     */
    public KubeApiClient(
            URI server, @Nullable SSLContext tls, @Nullable Path tokenFile, Duration timeout, CliClock clock) {
        this.server = server.toString().replaceFirst("/+$", "");
        this.tokenFile = tokenFile;
        this.timeout = timeout;
        this.clock = clock;
        this.reads = new RetryAfterGate(clock);
        this.writes = new RetryAfterGate(clock);
        // With HTTP/1.1, cancelling a silent watch closes its connection. HTTP/2 would reuse the dead connection.
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        this.http = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /** Returns the token in a file. The message of an exception never contains the file's content. */
    public static String readToken(Path file) throws IOException {
        String text;
        try {
            text = TextFileReader.read(file);
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the token file " + file + ": "
                            + (e instanceof NoSuchFileException ? "no such file" : e),
                    e);
        }
        return TokenExtractor.findIn(text)
                .orElseThrow(() -> new IOException("the token file " + file + " does not contain exactly one token"));
    }

    /**
     * Returns all pages of a list, or throws if any page fails.
     *
     * @param labelSelector empty to list all objects
     * @param skipped receives a description of each object without a valid name
     */
    public Listing list(KubeResource resource, String namespace, String labelSelector, Consumer<String> skipped)
            throws IOException {
        String path = resource.path(namespace) + "?limit=" + PAGE_SIZE + parameter("labelSelector", labelSelector);
        List<KubeObject> objects = new ArrayList<>();
        Set<String> tokens = new HashSet<>();
        String token = "";
        while (tokens.add(token)) {
            JsonNode metadata = send(
                    request(path + parameter("continue", token)),
                    timeout,
                    body -> readPage(
                            resource, body, item -> resource.read(item, skipped).ifPresent(objects::add)));
            token = metadata.path("continue").asText("");
            if (token.isEmpty()) {
                return new Listing(objects, metadata.path("resourceVersion").asText());
            }
        }
        throw new IOException("the API server repeated a page of the list");
    }

    /** Returns the uid of a namespace, or an empty text if the response has none. */
    public String namespaceUid(String namespace) throws IOException {
        return send(
                request("/api/v1/namespaces/" + namespace),
                timeout,
                body -> readBody(body).at("/metadata/uid").asText(""));
    }

    /** Watches until the API server closes the response, which it must do after {@code seconds} plus the request timeout. */
    void watch(KubeResource resource, String namespace, String resourceVersion, long seconds, WatchHandler handler)
            throws IOException {
        String path = resource.path(namespace) + "?watch=1&allowWatchBookmarks=true&timeoutSeconds=" + seconds
                + parameter("resourceVersion", resourceVersion);
        var unused = send(request(path), timeout.plusSeconds(seconds), body -> {
            handler.opened();
            try (JsonParser parser = JSON.createParser(body)) {
                while (parser.nextToken() != null) {
                    JsonNode event = readValue(parser);
                    if (event.path("type").asText().equals("ERROR")) {
                        JsonNode status = event.path("object");
                        KubeStatusException error =
                                new KubeStatusException(status.path("code").asInt(), status);
                        reads.onError(
                                error, status.at("/details/retryAfterSeconds").asLong());
                        throw error;
                    }
                    handler.event(event.path("type").asText(), event.path("object"));
                    body.startObject();
                }
            }
            return true;
        });
    }

    @Override
    public JsonNode apply(KubeResource resource, KubeName name, JsonNode object, boolean force) throws IOException {
        String path = resource.path(name) + "?fieldManager=" + KubeMarks.MANAGER + "&force=" + force;
        return write("PATCH", path, "application/apply-patch+yaml", object);
    }

    /** Creates an object, and returns false if its name is already taken. */
    public boolean create(KubeResource resource, String namespace, JsonNode object) throws IOException {
        String path = resource.path(namespace) + "?fieldManager=" + KubeMarks.MANAGER;
        return writeUnless(KubeStatusException.CONFLICT, "POST", path, object);
    }

    @Override
    public boolean delete(KubeResource resource, KubeName name, String uid) throws IOException {
        ObjectNode options = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "DeleteOptions");
        options.putObject("preconditions").put("uid", uid);
        return writeUnless(KubeStatusException.NOT_FOUND, "DELETE", resource.path(name), options);
    }

    private boolean writeUnless(int harmlessCode, String method, String path, JsonNode object) throws IOException {
        try {
            var unused = write(method, path, "application/json", object);
            return true;
        } catch (KubeStatusException e) {
            if (e.code() == harmlessCode) {
                return false;
            }
            throw e;
        }
    }

    private JsonNode write(String method, String path, String contentType, JsonNode object) throws IOException {
        HttpRequest.Builder request = request(path)
                .header("Content-Type", contentType)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(object)));
        return send(request, timeout, body -> readBody(body));
    }

    private HttpRequest.Builder request(String path) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + path))
                .timeout(timeout)
                .header("Accept", "application/json")
                .header("User-Agent", "registryctl");
        return tokenFile == null ? request : request.header("Authorization", "Bearer " + readToken(tokenFile));
    }

    private <T> T send(HttpRequest.Builder request, Duration limit, BodyReader<T> reader) throws IOException {
        HttpRequest built = request.build();
        RetryAfterGate gate = built.method().equals("GET") ? reads : writes;
        gate.requireOpen();
        try (DeadlineBodyStream body = new DeadlineBodyStream(clock, clock.monotonicNanos() + limit.toNanos())) {
            var response = http.send(built, HttpResponse.BodyHandlers.ofPublisher());
            response.body().subscribe(body);
            if (response.statusCode() / 100 != 2) {
                KubeStatusException error = new KubeStatusException(response.statusCode(), readStatus(body));
                String seconds = response.headers().firstValue("Retry-After").orElse("");
                gate.onError(error, seconds.matches("[0-9]{1,18}") ? Long.parseLong(seconds) : 0);
                throw error;
            }
            return reader.read(body);
        } catch (KubeStatusException | InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("a request to " + server + " failed: " + reason(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Reads the items one by one, so that a page needs little memory, and returns the page's metadata. */
    private static JsonNode readPage(KubeResource resource, DeadlineBodyStream body, Consumer<JsonNode> items)
            throws IOException {
        ObjectNode page = JSON.createObjectNode();
        try (JsonParser parser = JSON.createParser(body)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
                String field = parser.currentName();
                if (parser.nextToken() == JsonToken.START_ARRAY && field.equals("items")) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        items.accept(readValue(parser));
                        body.startObject();
                    }
                    page.putArray(field);
                } else if (Set.of("kind", "metadata", "items").contains(field)) {
                    page.set(field, readValue(parser));
                } else {
                    parser.skipChildren();
                }
            }
            // Only a well-formed list may count as empty. A proxy can respond with 200 and anything else.
            if (parser.nextToken() != null
                    || !page.path("kind").asText().equals(resource.kind() + "List")
                    || !(page.path("items").isArray() || page.path("items").isNull())
                    || page.at("/metadata/resourceVersion").asText("").isEmpty()) {
                throw new IOException("the response is not a complete " + resource.kind() + "List");
            }
        }
        return page.path("metadata");
    }

    private static JsonNode readBody(InputStream body) throws IOException {
        try (JsonParser parser = JSON.createParser(body.readAllBytes())) {
            return readValue(parser);
        }
    }

    /** Reads one value within {@link #OBJECT_LIMITS}. A limit of the parser itself would count all objects of a list or a watch. */
    private static JsonNode readValue(JsonParser parser) throws IOException {
        JsonNode value = JSON.readTree(new JsonParserDelegate(parser) {
            private long tokens;

            @Override
            public @Nullable JsonToken nextToken() throws IOException {
                OBJECT_LIMITS.validateTokenCount(++tokens);
                return super.nextToken();
            }
        });
        return value == null ? JSON.missingNode() : value;
    }

    private static JsonNode readStatus(InputStream body) {
        try {
            return readBody(body);
        } catch (IOException e) {
            return JSON.missingNode(); // the status code is still worth reporting
        }
    }

    private static String reason(IOException failure) {
        if (failure instanceof StreamConstraintsException) {
            return "an object in the response has too many JSON tokens, or a value that is too long or too deep";
        }
        if (failure instanceof JsonProcessingException) {
            return "the response is not valid JSON";
        }
        if (failure.getMessage() == null) {
            return failure instanceof ConnectException ? "cannot connect" : failure.toString();
        }
        return failure.getMessage()
                .replace("the node's certificate", "its certificate"); // from the registry client's TLS context
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : '&' + name + '=' + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
