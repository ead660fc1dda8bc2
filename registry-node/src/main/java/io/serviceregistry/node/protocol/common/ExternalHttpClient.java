package io.serviceregistry.node.protocol.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.value.ServerUrl;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for a real Consul or Eureka server. Its requests carry credentials, so it uses no proxy and follows no redirects.
 * Thread-safe.
 */
public final class ExternalHttpClient {
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final JsonMapper JSON = new JsonMapper();

    private final ServerUrl url;
    private final Duration connectTimeout;
    private final Map<String, String> headers;

    /** Creates a client that sends these headers with every request. */
    public ExternalHttpClient(ServerUrl url, Duration connectTimeout, Map<String, String> headers) {
        this.url = url;
        this.connectTimeout = connectTimeout;
        this.headers = headers;
    }

    /** Returns a client that sends the URL's password as Consul's ACL token. */
    public static ExternalHttpClient forConsul(ServerUrl url) {
        return forConsul(url, url.password().strip());
    }

    /** Returns a client that sends the given ACL token instead of the URL's password, or no token if it is empty. */
    public static ExternalHttpClient forConsul(ServerUrl url, String token) {
        return new ExternalHttpClient(url, TIMEOUT, token.isEmpty() ? Map.of() : Map.of("X-Consul-Token", token));
    }

    /** Sends a blocking request, with a body unless {@code json} is null. {@link #body} reads the response. */
    public HttpURLConnection send(String method, String path, @Nullable JsonNode json) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) connectTimeout.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        try {
            headers.forEach(connection::setRequestProperty);
        } catch (IllegalArgumentException e) { // its message contains the credentials
            throw new IOException("the password in the URL is not a valid header value");
        }
        if (json != null) {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            JSON.writeValue(connection.getOutputStream(), json);
        }
        return connection;
    }

    /** Returns the decompressed body of a response with any status. */
    public static InputStream body(HttpURLConnection response) throws IOException {
        InputStream body = response.getResponseCode() < 400 ? response.getInputStream() : response.getErrorStream();
        if (body == null) {
            return InputStream.nullInputStream();
        }
        return "gzip".equalsIgnoreCase(response.getContentEncoding()) ? new GZIPInputStream(body) : body;
    }

    /** Starts a non-blocking transport for {@link #asyncRequest}, which needs no thread while a request waits. */
    public HttpClient newAsyncTransport(Executor executor) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(connectTimeout)
                .executor(executor)
                .build();
    }

    /**
     * Builds a request for the non-blocking transport. Unlike {@link #send}, that transport rejects some host names, such as those with an
     * underscore, so this method blocks to resolve them.
     */
    public HttpRequest.Builder asyncRequest(String path) {
        ServerUrl base = url;
        if (URI.create(url.toString()).getHost() == null) {
            try {
                String address = url.address().resolve().get(0).getAddress().getHostAddress();
                base = new ServerUrl(url.https(), url.address().withHost(address), url.path(), "");
            } catch (UnknownHostException e) {
                throw new UncheckedIOException(e);
            }
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
        headers.forEach(request::header);
        return request;
    }
}
