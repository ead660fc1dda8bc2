package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster loses its data, restarts with the same id and addresses, and reaches the same revision with different instances. Clients then
 * reconnect with lease ids, revisions and tokens from the old cluster.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LostDataClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String ORDERS = "/v1/namespaces/default/services/orders";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private NodeProcesses node;
    private RegistryClient client;
    private InstanceWatch watch;

    private String leaseId;
    private JsonNode poll;
    private String eventId;
    private String consulIndex;
    private String changesToken;

    @BeforeAll
    void loseData(@TempDir Path directory) throws Exception {
        node = NodeProcesses.planned(1, directory, NodeEnvironment.LOOPBACK)
                .withHttp(1)
                .withSettings(id -> "consul: {enabled: true}\n")
                .startAndAwait();
        awaitReady();
        leaseId = register("old-1");
        register("old-2");
        poll = json("/v1/watch:poll?services=orders");
        eventId = firstLine("id: ", request("/v1/watch?services=orders"));
        consulIndex = send(request("/v1/health/service/orders"))
                .headers()
                .firstValue("X-Consul-Index")
                .orElseThrow();
        changesToken = json("/v1/changes?page_size=1").path("next_page_token").asText();
        client = RegistryClient.builder().addresses(node.addresses()).build();
        watch = client.watch(WatchQuery.of("orders"));
        watch.awaitSynced(LONG);
        client.keepRegistered(InstanceSpec.of("payments", "p1", "http://127.0.0.1:9001"))
                .awaitRegistered(LONG);

        node.kill("n1");
        Files.move(node.dataDirectory("n1"), directory.resolve("lost"));
        node.start("n1");
        awaitReady();
        register("new-1");
        register("new-2");
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void anOldLeaseIsUnknown() throws Exception {
        JsonNode response = post("/v1/leases:renew", "{\"lease_ids\": [" + leaseId + "]}");

        assertThat(response.at("/renewals/0/status").asText()).isEqualTo("RENEWAL_STATUS_UNKNOWN");
        assertThat(response.at("/header/founding_id").asLong()).isBetween(Long.parseLong(leaseId) + 1, 1L << 53);
    }

    @Test
    void theLibraryRegistersAgain() {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(
                                json("/discover/payments").path("count").asInt())
                        .isOne());
    }

    @Test
    void aWatchOfTheLibraryHasOnlyTheNewInstances() {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(watch.current().instances().keySet())
                        .extracting(InstanceKey::instanceId)
                        .containsExactly("new-1", "new-2"));
    }

    @Test
    void aLongPollGetsANewSnapshot() throws Exception {
        JsonNode next = json("/v1/watch:poll?services=orders&wait=0s&after="
                + poll.path("revision").asText() + "&founding_id="
                + poll.path("founding_id").asText());

        assertThat(next.at("/responses/0").has("resync")).isTrue();
        assertThat(next.findValuesAsText("instance_id")).containsExactly("new-1", "new-2");
    }

    @Test
    void aPollWithoutAFoundingIdLearnsItFromABookmark() throws Exception {
        JsonNode snapshot = json("/v1/watch:poll?services=orders");
        JsonNode bookmark = json("/v1/watch:poll?services=orders&wait=0s&after="
                + snapshot.path("revision").asText());

        assertThat(bookmark.path("founding_id")).isEqualTo(snapshot.required("founding_id"));
    }

    @Test
    void anEventStreamStartsAgain() throws Exception {
        HttpRequest.Builder resume = request("/v1/watch?services=orders").header("Last-Event-ID", eventId);

        assertThat(firstLine("event: ", resume)).isEqualTo("resync");
    }

    @Test
    void aConsulQueryDoesNotBlock() throws Exception {
        assertThat(send(request("/v1/health/service/orders?wait=10m&index=" + consulIndex))
                        .body())
                .contains("new-2");
    }

    @Test
    void aConsulQueryWithACurrentModifyIndexBlocks() throws Exception {
        String index = json("/v1/catalog/service/orders").at("/1/ModifyIndex").asText();
        HttpRequest.Builder query =
                request("/v1/catalog/service/orders?wait=10m&index=" + index).timeout(Duration.ofMillis(500));

        assertThatThrownBy(() -> send(query)).isInstanceOf(HttpTimeoutException.class);
    }

    @Test
    void aPageTokenWithARevisionIsRejected() throws Exception {
        assertThat(json("/v1/changes?page_size=1&page_token=" + changesToken)
                        .path("reason")
                        .asText())
                .isEqualTo("INVALID_PAGE_TOKEN");
    }

    private void awaitReady() {
        await().atMost(LONG)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(
                        () -> assertThat(send(request("/readyz")).statusCode()).isEqualTo(200));
    }

    private String register(String id) throws Exception {
        String body = """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://10.0.0.7:80"}], "lease": {"no_ttl": true}}}
                """;
        return post(ORDERS + "/instances", body.replace("%s", id))
                .required("lease_id")
                .asText();
    }

    private JsonNode post(String path, String body) throws Exception {
        return new ObjectMapper()
                .readTree(send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)))
                        .body());
    }

    private JsonNode json(String path) throws Exception {
        return new ObjectMapper().readTree(send(request(path)).body());
    }

    private String firstLine(String prefix, HttpRequest.Builder request) throws Exception {
        try (Stream<String> lines =
                http.send(request.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .orElseThrow()
                    .substring(prefix.length());
        }
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + node.httpAddresses().get(0) + path))
                .timeout(LONG);
    }
}
