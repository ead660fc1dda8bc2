package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.protocol.http.StandardEventSource;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a watch through a browser's {@code EventSource} resumes after a graceful restart of its node. */
@LongForm
class EventSourceClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String WATCH = "/v1/watch?filter=all&services=";

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;

    private volatile String chosenNode = "";

    @BeforeAll
    static void startCluster() throws Exception {
        nodes = InProcessCluster.stableLeader(directory, """
                stop:
                  leadership: 500ms
                """);
        http = new ClusterHttpClient(nodes);
        awaitReady();
    }

    @AfterAll
    static void stopCluster() throws Exception {
        nodes.close();
    }

    @Test
    void aWatchResumesAfterItsNodeRestarts() throws Exception {
        register("n2", "waits", "w1");
        try (StandardEventSource page = new StandardEventSource(nodes.http("n1") + WATCH + "waits")) {
            page.next("synced");
            nodes.stop("n1");
            register("n2", "waits", "w2");
            nodes.start("n1");
            assertThat(page.next("changes").data())
                    .as("what came in the meantime, after what it had")
                    .contains("\"instance_id\":\"w2\"");
            assertThat(page.failure()).isEmpty();
        }
        awaitReady();
    }

    @Test
    void aWatchFailsOverToAnotherNodeBehindALoadBalancer() throws Exception {
        register("n2", "moves", "m1");
        try (TcpProxy balancer = TcpProxy.balancing(this::chooseReadyNode);
                StandardEventSource page =
                        new StandardEventSource("http://" + balancer.hostAndPort() + WATCH + "moves")) {
            page.next("synced");
            String former = chosenNode;
            nodes.stop(former);
            register(nodes.others(former).get(0), "moves", "m2");
            assertThat(page.next("changes").data()).contains("\"instance_id\":\"m2\"");
            assertThat(chosenNode).isNotEqualTo(former);
            assertThat(page.failure()).isEmpty();
            nodes.start(former);
        }
        awaitReady();
    }

    private InetSocketAddress chooseReadyNode() {
        chosenNode = nodes.ids().stream()
                .filter(EventSourceClusterTest::isReady)
                .findFirst()
                .orElse("n1");
        return new InetSocketAddress(
                "127.0.0.1", URI.create(nodes.http(chosenNode)).getPort());
    }

    private static boolean isReady(String id) {
        try {
            return http.send("GET", id, "/readyz", "").statusCode() == 200;
        } catch (Exception e) {
            return false;
        }
    }

    private static void register(String node, String service, String id) throws Exception {
        http.ok("POST", node, "/v1/namespaces/default/services/" + service + "/instances", """
                {"instance": {"key": {"instance_id": "%s"}, "lease": {"no_ttl": true}}}
                """.formatted(id));
    }

    private static void awaitReady() {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(nodes.ids()).allMatch(id -> nodes.status(id).getReady()));
    }
}
