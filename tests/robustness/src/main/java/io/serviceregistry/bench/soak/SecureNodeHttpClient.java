package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.client.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.stream.Stream;

/** Sends blocking HTTPS requests with a token to one node. A status other than 2xx throws an {@link IOException}. Thread-safe. */
final class SecureNodeHttpClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final HttpClient http;
    private final String address;
    private final String token;

    SecureNodeHttpClient(String address, ClientCredentials credentials) {
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(
                        ClientTls.trusting(credentials.roots().orElseThrow()).loadSslContext())
                .build();
        this.address = address;
        this.token = credentials.token();
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request(path)
                        .header("Accept", "application/json")
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(method + ' ' + path + ": status " + response.statusCode() + ": " + response.body());
        }
        return response;
    }

    /** Reads a path, and throws unless the response contains the expected text. */
    HttpResponse<String> get(String path, String expected) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", path, "");
        if (!response.body().contains(expected)) {
            throw new IOException("the response to " + path + " lacks " + expected);
        }
        return response;
    }

    /** Reads a stream of server-sent events up to its first change, and then drops the connection. */
    void awaitChangeEvent(String path) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(request(path).build(), HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            if (lines.noneMatch("event: changes"::equals)) {
                throw new IOException(path + " ended without a change, with status " + response.statusCode());
            }
        }
    }

    /** Returns the sum of the Prometheus series whose name and labels start with the given text. */
    double metric(String series) throws IOException, InterruptedException {
        return http.send(request("/metrics").build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(series))
                .map(line ->
                        Double.valueOf(line.substring(line.lastIndexOf(' ')).replace("Inf", "Infinity")))
                .reduce(Double::sum)
                .orElseThrow(() -> new IOException(address + " does not report " + series));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + address + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token);
    }
}
