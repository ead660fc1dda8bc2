package io.serviceregistry.bench.benchmark.scaling;

import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.stream.Stream;

/** Makes the data requests with which the web UI opens its Services page. They include a stream, so this uses the JDK's client. */
record ServicesPageLoad(int port) {
    private static final String PAGE = "/v1/ui/services?namespace=default&limit=200";
    private static final String WATCH = "/v1/watch?namespace=default&filter=all&read.consistency=local";

    /** Returns the received kilobytes. The page shows a fixed number of services, so its result does not grow. */
    Sample measure() {
        return Unchecked.get(() -> {
            HttpClient client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            HttpResponse<byte[]> page = client.send(request(PAGE), BodyHandlers.ofByteArray());
            // Release 1.2.0 has no such page, and its UI counts the instances of the whole namespace.
            boolean hasPage = page.statusCode() != 404;
            long bytes = page.body().length + snapshotLength(client, hasPage ? WATCH + "&selector=none,!none" : WATCH);
            return new Sample(bytes / 1e3, 0, hasPage && page.statusCode() != 200 ? 1 : 0);
        });
    }

    private long snapshotLength(HttpClient client, String watch) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = client.send(request(watch), BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            if (response.statusCode() != 200) {
                throw new IOException(watch + " returned " + response.statusCode());
            }
            return lines.takeWhile(line -> !line.contains("\"synced\""))
                    .mapToLong(String::length)
                    .sum();
        }
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(1))
                .build();
    }
}
