package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.testkit.Shared;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the endpoints below {@code /v1/ui/} on a real node. */
class UiDataClusterTest {
    @Test
    void aRegistrationAppearsInSearchHostsAndHistory(@Shared SharedNode node) throws Exception {
        ClusterHttpClient http = new ClusterHttpClient(node.nodes());
        long before = registrations(http.ok("GET", "n1", "/v1/ui/metrics", ""));
        http.ok("POST", "n1", "/v1/namespaces/ui-data/services/orders/instances", """
                {"instance": {"key": {"instance_id": "o1"}, "endpoints": [{"uri": "http://ui-data.example:80"}],
                 "metadata": {"team": "ui-data"}, "checks": [{"name": "queue", "status": "warning"}]}}""");

        JsonNode found = http.ok("GET", "n1", "/v1/ui/search?q=meta:team=ui-data", "");
        assertThat(found.at("/instances/0/instance_id").asText()).isEqualTo("o1");
        assertThat(found.at("/instances/0/matches/0").asText()).isEqualTo("team=ui-data");
        assertThat(http.ok("GET", "n1", "/v1/ui/hosts?q=ui-data&unhealthy=true", "")
                        .at("/hosts/0/warning_checks")
                        .asInt())
                .isOne();
        assertThat(http.ok("GET", "n1", "/v1/ui/unhealthy?limit=1000", "").findValuesAsText("namespace"))
                .contains("ui-data");
        await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            JsonNode history = http.ok("GET", "n1", "/v1/ui/metrics", "");
            assertThat(registrations(history)).isGreaterThan(before);
            assertThat(history.findValues("p99_millis")).isNotEmpty();
        });
    }

    @Test
    void aServiceWithoutInstancesStaysInTheLists(@Shared SharedNode node) throws Exception {
        ClusterHttpClient http = new ClusterHttpClient(node.nodes());
        http.ok("POST", "n1", "/v1/namespaces/ui-dead/services/ui-ledger/instances", """
                {"instance": {"key": {"instance_id": "l1"}, "zone": "ui-zone", "lease": {"ttl_millis": 1000, "remove_after_millis": 0}}}""");

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(http.ok("GET", "n1", "/v1/ui/removals?namespace=ui-dead", "")
                                .at("/services/0/removal/zone")
                                .asText())
                        .isEqualTo("ui-zone"));
        assertThat(http.ok("GET", "n1", "/v1/ui/overview?limit=1000", "")
                        .get("unavailable")
                        .findValuesAsText("service"))
                .contains("ui-ledger");
        assertThat(http.ok("GET", "n1", "/v1/ui/search?q=zone:ui-zone", "")
                        .get("removed")
                        .findValuesAsText("service"))
                .containsExactly("ui-ledger");
        JsonNode listed =
                http.ok("GET", "n1", "/v1/ui/services?namespace=ui-dead&q=LEDG&unhealthy=true&sort=STATUS", "");
        assertThat(listed.at("/services/0/removal/zone").asText()).isEqualTo("ui-zone");
        assertThat(listed.get("removed").asInt()).isOne();
        JsonNode held = http.ok("GET", "n1", "/v1/ui/services?namespace=ui-dead&status=HELD", "");
        assertThat(held.get("matching").asInt()).isZero();
        assertThat(held.get("service_count").asInt()).isOne();
    }

    @Test
    void rejectsInvalidParameters(@Shared SharedNode node) throws Exception {
        ClusterHttpClient http = new ClusterHttpClient(node.nodes());
        for (String path : List.of(
                "search?limit=1001",
                "search?limit=0",
                "search?limit=99999999999",
                "search?q=a&q=b",
                "search?q=" + "a".repeat(513),
                "hosts?unhealthy=maybe",
                "unhealthy?namespace=default",
                "overview?limit=0",
                "hosts?names=a&q=b",
                "removals?service=a%20b",
                "services?limit=10001",
                "services?sort=tags",
                "services?status=GONE",
                "services?namespace=a%20b",
                "calls",
                "calls?service=a%20b",
                "calls?service=a&limit=1",
                "metrics?hours=2")) {
            HttpResponse<String> response = http.send("GET", "n1", "/v1/ui/" + path, "");
            assertThat(response.statusCode()).as(path).isEqualTo(400);
            assertThat(response.body()).as(path).contains("INVALID_FIELD");
        }
    }

    private static long registrations(JsonNode history) {
        return history.findValues("registrations").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }
}
