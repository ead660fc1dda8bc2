package io.serviceregistry.cli.chaos.probe;

import io.serviceregistry.cli.output.HumanDuration;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends a GET request, which succeeds if a complete response with a status of 2xx arrives in time. Follows no redirect. */
public final class UrlProbe implements ApplicationProbe {
    private static final int MAX_PORT = 65_535;

    private final HttpRequest request;
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /** Creates a probe for a URL, whose scheme defaults to {@code http}. */
    public UrlProbe(String url) {
        String expected = "--probe: '" + url
                + "' (expected: a URL such as http://127.0.0.1:8080/orders; for a command, use --probe-command)";
        try {
            request = HttpRequest.newBuilder(URI.create((url.contains("://") ? "" : "http://") + url.strip()))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        if (request.uri().getUserInfo() != null) {
            throw new IllegalArgumentException("--probe sends no credentials: use --probe-command with curl");
        }
        if (request.uri().getPort() > MAX_PORT) {
            throw new IllegalArgumentException(expected);
        }
    }

    @Override
    public String description() {
        return request.uri().toString();
    }

    @Override
    public Optional<String> call(Duration timeout) throws InterruptedException {
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> response = client.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(
                        bytes -> start.write(bytes, 0, Math.min(bytes.length, MAX_DETAIL_BYTES - start.size())))));
        try {
            int status = response.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            return status / 100 == 2
                    ? Optional.empty()
                    : Optional.of("HTTP " + status + ' ' + start.toString(StandardCharsets.UTF_8));
        } catch (TimeoutException e) {
            return Optional.of("no response within " + HumanDuration.format(timeout));
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return Optional.of(
                    cause instanceof ConnectException
                            ? "cannot connect to " + request.uri().getAuthority() + " from this machine"
                            : Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        } finally {
            response.cancel(true);
        }
    }
}
