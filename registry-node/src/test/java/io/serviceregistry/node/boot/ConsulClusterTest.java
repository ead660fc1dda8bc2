package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Consul API on a real cluster. */
class ConsulClusterTest {
    /** The Consul API is disabled on the third node. */
    @Test
    void servesAServiceAcrossNodesAndShadowsNoRestRoute(@TempDir Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(
                3, directory, id -> InProcessCluster.QUICK_STOP + "consul: {enabled: " + !id.equals("n3") + '}')) {
            ClusterHttpClient http = new ClusterHttpClient(nodes);
            sendOk(http, "PUT n1 /v1/agent/service/register {\"Name\":\"web\",\"Check\":{\"TTL\":\"1h\"}}");
            sendOk(http, "PUT n2 /v1/agent/check/pass/service:web");
            assertThat(sendOk(http, "GET n3 /v1/namespaces/default/services/web/instances"))
                    .contains("127.0.0.1/web");
            assertThat(sendOk(http, "GET n1 /v1/health/service/web?passing")).contains("service:web");
            assertThat(sendOk(http, "GET n1 /v1/status")).contains("n1");
            sendOk(http, "PUT n1 /v1/kv/config/web 5s");
            assertThat(sendOk(http, "GET n2 /v1/kv/config/web?raw")).isEqualTo("5s");
            assertThat(http.status("GET", "n3", "/v1/status/leader", "")).isEqualTo(404);

            verifyAgentFailure(http);

            List<String> ofRest = nodes.routes("n3");
            assertThat(nodes.routes("n1").stream().filter(route -> route.endsWith("/*") && !ofRest.contains(route)))
                    .contains("/v1/agent/*", "/v1/status/leader/*")
                    .allSatisfy(root -> assertThat(ofRest).noneMatch(route -> isAtOrBelow(route, root)));
        }
    }

    /** The second check is not the lease, so only a write restarts it. Nothing else changes the catalog meanwhile. */
    @Test
    void aRepeatedRegistrationRestartsEveryTtlCheckInAQuietCluster(@TempDir Path directory) throws Exception {
        try (InProcessCluster nodes =
                new InProcessCluster(1, directory, id -> InProcessCluster.QUICK_STOP + "consul: {enabled: true}")) {
            ClusterHttpClient http = new ClusterHttpClient(nodes);
            String register = """
                    PUT n1 /v1/agent/service/register {"Name":"web",
                    "Checks":[{"TTL":"1h","Status":"passing"},{"TTL":"60s","Status":"passing"}]}""";
            String checks = "GET n1 /v1/health/checks/web";
            sendOk(http, register);
            String registered = sendOk(http, checks);

            await().atMost(Duration.ofMinutes(2)).until(() -> {
                sendOk(http, register);
                return !sendOk(http, checks).equals(registered);
            });

            assertThat(sendOk(http, checks)).contains("passing").doesNotContain("critical");
        }
    }

    /** Verifies that a service without checks follows its agent's heartbeats, as seen by the node that has no Consul API. */
    private static void verifyAgentFailure(ClusterHttpClient http) {
        String instances = "GET n3 /v1/namespaces/default/services/db/instances?filter=all";
        sendOk(http, "PUT n1 /_node/h1/v1/agent/heartbeat {\"TTL\":\"1s\"}");
        sendOk(http, "PUT n2 /_node/h1/v1/agent/service/register {\"Name\":\"db\"}");
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () -> assertThat(sendOk(http, instances)).contains("EFFECTIVE_STATUS_DOWN", "serfHealth"));

        sendOk(http, "PUT n2 /_node/h1/v1/agent/heartbeat {\"TTL\":\"1h\"}");
        assertThat(sendOk(http, instances)).contains("EFFECTIVE_STATUS_UP");
    }

    private static boolean isAtOrBelow(String route, String root) {
        String[] parts = route.substring(route.indexOf('/')).split("/", -1);
        String[] ofRoot = root.replace("/*", "").split("/", -1);
        return parts.length >= ofRoot.length
                && IntStream.range(0, ofRoot.length)
                        .allMatch(i -> parts[i].equals(ofRoot[i]) || parts[i].startsWith(":"));
    }

    /** Sends a request, retries on server errors such as during an election, and asserts status 200. Returns the body. */
    private static String sendOk(ClusterHttpClient http, String line) {
        String[] parts = line.split(" ", 4);
        HttpResponse<String> response = await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(
                        () -> http.send(parts[0], parts[1], parts[2], parts.length == 4 ? parts[3] : ""),
                        each -> each.statusCode() < 500);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
