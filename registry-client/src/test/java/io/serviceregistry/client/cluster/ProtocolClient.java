package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** Sends HTTP requests and DNS queries to one node with the JDK's clients, independently of the project's own code. */
record ProtocolClient(String httpAddress, int dnsPort) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Sends a JSON body, asserts the response status and returns the response body. */
    String send(String method, String path, String body, int expectedStatus) {
        return exchange(
                request(path)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body)),
                expectedStatus);
    }

    String getText(String path) {
        return exchange(request(path), 200);
    }

    JsonNode getJson(String path) throws IOException {
        return JSON.readTree(exchange(request(path).header("Accept", "application/json"), 200));
    }

    /** Returns the records of a type in zone file notation. Throws if the name does not exist. */
    @SuppressWarnings("BanJNDI") // only reads DNS records from the test's own node
    List<String> resolve(String name, String type) throws NamingException {
        Properties environment = new Properties();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + dnsPort);
        DirContext dns = new InitialDirContext(environment);
        try {
            Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
            return records == null
                    ? List.of()
                    : Collections.list(records.getAll()).stream()
                            .map(Object::toString)
                            .toList();
        } finally {
            dns.close();
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + httpAddress + path))
                .timeout(WAIT_TIMEOUT);
    }

    /** Retries on 503, which a node returns during an election. A slow machine can cause one at any time. */
    private static String exchange(HttpRequest.Builder request, int expectedStatus) {
        HttpResponse<String> response = await().atMost(WAIT_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString()),
                        each -> each.statusCode() != 503);
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isEqualTo(expectedStatus);
        return response.body();
    }
}
