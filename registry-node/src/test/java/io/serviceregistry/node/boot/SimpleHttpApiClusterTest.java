package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.NodeRole;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the simple HTTP API examples of {@code docs/guides/http.md} on three nodes: a write to one node is immediately visible on another. */
class SimpleHttpApiClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        nodes = cluster.nodes();
        http = new ClusterHttpClient(nodes);
    }

    @Test
    void byServiceAndAddress() throws Exception {
        for (List<String> pair : pairs()) {
            String one = pair.get(0);
            String other = pair.get(1);
            String body = """
                    {"service":"user-service","address":"http://10.0.0.7:8080"}""";
            assertResponse(post(one, "/register", body), 200, """
                    {"status":"registered","message":"Service user-service registered at http://10.0.0.7:8080"}""");
            assertResponse(post(other, "/heartbeat", body), 200, """
                    {"status":"ok","message":"Heartbeat of user-service received from http://10.0.0.7:8080"}""");
            assertThat(get(other, "/discover/user-service").body()).matches("""
                    \\{"service":"user-service","instances":\\[\\{"address":"http://10\\.0\\.0\\.7:8080",\
                    "uptime_seconds":[0-9]+}],"count":1}""");
            assertThat(get(other, "/services").body()).contains("""
                    "user-service":{"total_instances":1,"active_instances":1}""");
            assertResponse(post(one, "/deregister", body), 200, """
                    {"status":"deregistered","message":"Service user-service deregistered at http://10.0.0.7:8080"}""");
            assertThat(get(other, "/discover/user-service").statusCode()).isEqualTo(404);
            assertThat(post(other, "/deregister", body).statusCode()).isEqualTo(404);
            assertThat(post(other, "/heartbeat", body).statusCode()).isEqualTo(404);
        }
    }

    @Test
    void byNameHostAndPort() throws Exception {
        for (List<String> pair : pairs()) {
            String one = pair.get(0);
            String other = pair.get(1);
            assertResponse(post(one, "/register", """
                    {"serviceName":"orders","host":"10.0.0.8","port":9000}"""), 200, """
                    {"id":"orders:10.0.0.8:9000","status":"registered",\
                    "message":"Service orders registered at http://10.0.0.8:9000"}""");
            assertResponse(send("PUT", other, "/heartbeat/orders:10.0.0.8:9000", ""), 200, """
                    {"id":"orders:10.0.0.8:9000","status":"ok"}""");
            assertThat(get(other, "/services/orders/instances").body()).startsWith("""
                            [{"id":"orders:10.0.0.8:9000","host":"10.0.0.8","port":9000,""");
            assertResponse(send("DELETE", other, "/deregister/orders:10.0.0.8:9000", ""), 200, """
                    {"id":"orders:10.0.0.8:9000","status":"deregistered"}""");
            assertThat(send("PUT", one, "/heartbeat/orders:10.0.0.8:9000", "").statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void byNameAndAddress() throws Exception {
        for (List<String> pair : pairs()) {
            String one = pair.get(0);
            String other = pair.get(1);
            String body = """
                    {"serviceName":"billing","serviceAddress":"10.0.0.9:3000"}""";
            assertResponse(post(one, "/register", body), 200, "Service billing registered.");
            assertThat(get(other, "/services?format=addresses").body()).contains("""
                    "billing":["10.0.0.9:3000"]""");
            assertResponse(post(other, "/deregister", body), 200, "Service billing deregistered.");
            assertThat(post(one, "/deregister", body).statusCode()).isEqualTo(404);
            assertThat(post(one, "/register", """
                    {"serviceName":"billing"}""").body()).startsWith("Invalid request data: serviceAddress: absent");
        }
    }

    @Test
    @LongForm
    void anInstanceWithoutHeartbeatsExpiresRecoversAndIsFinallyRemoved() throws Exception {
        String leader = leader();
        String follower = nodes.others(leader).get(0);
        String body = """
                {"service":"silent","address":"http://10.0.0.7:8080","ttl_seconds":5}""";
        assertThat(post(follower, "/register", body).statusCode()).isEqualTo(200);
        for (String contact : List.of(leader, follower)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(get(contact, "/discover/silent").body()).isEqualTo("""
                                    {"service":"silent","instances":[],"count":0}"""));
        }
        assertThat(post(follower, "/heartbeat", body).statusCode()).isEqualTo(200);
        assertThat(get(leader, "/discover/silent").body()).contains("\"count\":1");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(get(follower, "/discover/silent").statusCode())
                                .isEqualTo(404));
        assertThat(post(leader, "/heartbeat", body).statusCode()).isEqualTo(404);
    }

    /** A follower that has not yet applied a registration must not reject its heartbeat as unknown. */
    @Test
    void aFollowerAcceptsAHeartbeatRightAfterARegistration() throws Exception {
        String leader = leader();
        List<String> followers = nodes.others(leader);
        List<String> registered = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String body = """
                    {"service":"quick","address":"http://10.0.0.7:%d","ttl_seconds":60}""".formatted(1_000 + i);
            assertThat(post(leader, "/register", body).statusCode()).isEqualTo(200);
            assertThat(post(followers.get(i % 2), "/heartbeat", body).statusCode())
                    .isEqualTo(200);
            registered.add(body);
        }

        // If these leases expired later, they would change the revision during another test of the shared cluster.
        for (String body : registered) {
            assertThat(post(leader, "/deregister", body).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void everyNodeReportsHealthy() throws Exception {
        String leader = leader();
        assertResponse(get(leader, "/health"), 200, """
                {"status":"healthy","node":"%s","role":"leader"}""".formatted(leader));
        for (String follower : nodes.others(leader)) {
            assertResponse(get(follower, "/health"), 200, """
                    {"status":"healthy","node":"%s","role":"follower"}""".formatted(follower));
        }
    }

    /** Returns the node pairs to test: leader and follower, follower and leader, and the same follower twice. */
    private static List<List<String>> pairs() {
        String leader = leader();
        String follower = nodes.others(leader).get(0);
        return List.of(List.of(leader, follower), List.of(follower, leader), List.of(follower, follower));
    }

    private static String leader() {
        return nodes.ids().stream()
                .filter(id -> nodes.status(id).getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                .findFirst()
                .orElseThrow();
    }

    private static void assertResponse(HttpResponse<String> response, int status, String body) {
        assertThat(response.body()).isEqualTo(body);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private HttpResponse<String> post(String node, String path, String body) throws Exception {
        return send("POST", node, path, body);
    }

    private HttpResponse<String> get(String node, String path) throws Exception {
        return send("GET", node, path, "");
    }

    private static HttpResponse<String> send(String method, String node, String path, String body) throws Exception {
        return http.send(method, node, path, body);
    }
}
