package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.zip.GZIPInputStream;

/** Sends requests that accept gzip. */
public final class GzipClient {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    /** A successful response, with its body after any decompression. */
    public record Response(HttpHeaders headers, boolean compressed, String body) {}

    private GzipClient() {}

    public static Response send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = CLIENT.send(
                request.header("Accept-Encoding", "deflate, gzip").build(), HttpResponse.BodyHandlers.ofByteArray());
        boolean compressed = response.headers().allValues("Content-Encoding").contains("gzip");
        String body = new String(compressed ? gunzip(response.body()) : response.body(), UTF_8);
        assertThat(response.statusCode()).as(body).isEqualTo(200);
        return new Response(response.headers(), compressed, body);
    }

    static byte[] gunzip(byte[] file) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(file))) {
            return in.readAllBytes();
        }
    }
}
