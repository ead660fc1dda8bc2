package io.serviceregistry.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.serviceregistry.cli.login.ProviderException.Kind;
import io.serviceregistry.client.ClientTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** The HTTP client for an identity provider. Requests with secrets use plaintext only on loopback, and follow no redirect. */
final class ProviderHttpClient {
    /** Far more than three tokens with hundreds of groups each. */
    static final int MAX_RESPONSE_BYTES = 1 << 20;

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final Duration timeout;

    /**
     * Creates a client that trusts the roots in {@code ca}, or the JVM's if it is null.
     *
     * @throws ProviderException if that file is missing or invalid
     */
    ProviderHttpClient(@Nullable Path ca, Duration timeout) throws ProviderException {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        try {
            this.http = (ca == null
                            ? builder
                            : builder.sslContext(ClientTls.trusting(ca).loadSslContext()))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ProviderException(Kind.MISCONFIGURED, "--provider-ca: " + e.getMessage());
        }
        this.timeout = timeout;
    }

    /** Parses a URL to which secrets may be sent. {@code name} says where it comes from. */
    static URI secureUrl(String name, String text) throws ProviderException {
        try {
            URI url = new URI(text);
            if (url.getHost() != null
                    && ("https".equalsIgnoreCase(url.getScheme())
                            || ("http".equalsIgnoreCase(url.getScheme()) && LOOPBACK.contains(url.getHost())))) {
                return url;
            }
        } catch (URISyntaxException ignored) {
            // Reported below.
        }
        throw new ProviderException(
                Kind.MISCONFIGURED,
                "the identity provider's " + name + " is '" + text
                        + "' (expected: an https URL, or an http URL of localhost)");
    }

    JsonNode get(URI url) throws ProviderException, InterruptedException {
        return send(HttpRequest.newBuilder(url));
    }

    JsonNode post(URI url, Map<String, String> form) throws ProviderException, InterruptedException {
        return send(HttpRequest.newBuilder(url)
                .header("content-type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(encode(form))));
    }

    /**
     * Returns true if an authorization request gets a client error, or a redirect that reports an error. Follows the provider's redirect
     * to itself if that repeats the request, as Dex's does. The target of any other redirect needs the cookies of a browser.
     */
    boolean rejectsSignIn(URI page) throws ProviderException, InterruptedException {
        HttpResponse<Void> response = exchange(HttpRequest.newBuilder(page).build(), new ByteArrayOutputStream());
        String location = locationOf(response);
        String origin = page.getScheme() + "://" + page.getRawAuthority();
        String next = location.startsWith("/") ? origin + location : location;
        if (next.startsWith(origin + '/') && hasParameter(next, "redirect_uri") && !hasParameter(next, "error")) {
            response =
                    exchange(HttpRequest.newBuilder(secureUrl("redirect", next)).build(), new ByteArrayOutputStream());
        }
        return response.statusCode() / 100 == 4 || hasParameter(locationOf(response), "error");
    }

    private static String locationOf(HttpResponse<Void> response) {
        return response.headers().firstValue("location").orElse("");
    }

    private static boolean hasParameter(String url, String name) {
        return url.contains('?' + name + '=') || url.contains('&' + name + '=');
    }

    static String encode(Map<String, String> form) {
        return form.entrySet().stream()
                .map(field ->
                        URLEncoder.encode(field.getKey(), UTF_8) + '=' + URLEncoder.encode(field.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    /** Returns the JSON of a successful response, or a missing node if its body is anything else. */
    private JsonNode send(HttpRequest.Builder builder) throws ProviderException, InterruptedException {
        HttpRequest request = builder.header("accept", "application/json").build();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int status = exchange(request, body).statusCode();
        JsonNode json = parse(body.toByteArray());
        boolean temporary = status >= 500 || status == 429;
        if (json.hasNonNull("error")) {
            throw ProviderException.ofResponse(
                    json.get("error").asText(), json.path("error_description").asText(""), temporary);
        }
        if (status / 100 != 2) {
            throw new ProviderException(
                    temporary ? Kind.UNAVAILABLE : Kind.MISCONFIGURED,
                    request.uri() + " responded with status " + status);
        }
        return json;
    }

    /** Limits the size and the duration of the whole response. The timeout of the JDK's client would cover only the headers. */
    private HttpResponse<Void> exchange(HttpRequest request, ByteArrayOutputStream body)
            throws ProviderException, InterruptedException {
        CompletableFuture<HttpResponse<Void>> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
                    chunk.ifPresent(body::writeBytes);
                    if (body.size() > MAX_RESPONSE_BYTES) {
                        throw new IllegalStateException("the response has more than " + MAX_RESPONSE_BYTES + " bytes");
                    }
                }));
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw unreachable(request.uri(), "no response within " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            ProviderException failure = unreachable(
                    request.uri(),
                    Objects.requireNonNullElse(
                            cause.getMessage(),
                            cause instanceof ConnectException ? "the connection failed" : cause.toString()));
            throw cause instanceof SSLHandshakeException
                    ? failure.withRemedy("if it has a private CA, pass that to 'login' with --provider-ca")
                    : failure;
        } finally {
            response.cancel(true);
        }
    }

    private static ProviderException unreachable(URI url, String why) {
        return new ProviderException(Kind.UNAVAILABLE, "cannot reach the identity provider at " + url + ": " + why);
    }

    /** Returns a missing node if the bytes are not JSON. */
    static JsonNode parse(byte[] bytes) {
        try {
            return JSON.readTree(bytes);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}
