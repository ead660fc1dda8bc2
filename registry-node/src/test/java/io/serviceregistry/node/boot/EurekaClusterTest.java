package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.migration.eureka.FakeEurekaServer;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes that serve the Eureka API on dedicated ports and synchronize with a fake Eureka server. */
class EurekaClusterTest {
    private static final String LONG_LEASE = "'leaseInfo': {'durationInSecs': 3600}";

    private final List<Integer> ports = FreePorts.find(3);

    @Test
    void clientsAndAPeerAreServedThroughTheLossOfTheLeader(@TempDir Path directory) throws Exception {
        try (FakeEurekaServer eureka = new FakeEurekaServer()) {
            eureka.addLiveInstance("STOCK/there", "");
            try (InProcessCluster nodes = new InProcessCluster(
                    3,
                    directory,
                    id -> InProcessCluster.QUICK_STOP
                            + "eureka: {enabled: true, namespace: shop, port: %s, peers: '%s'}"
                                    .formatted(port(id), eureka.url()))) {
                eventually(() -> at("n1").register("ORDERS/a", LONG_LEASE));
                for (String id : nodes.ids()) {
                    assertThat(at(id).status("PUT", "/apps/ORDERS/a")).isIn(200, 503);
                    eventually(() -> assertThat(at(id).get("/apps").findValues("instanceId"))
                            .containsExactly("a", "there"));
                }
                eventually(() -> assertThat(concurrentHeartbeats(at("n1"), "/apps/ORDERS/a"))
                        .containsOnly(200));
                eventually(() -> assertThat(eureka.instances).containsOnlyKeys("a", "there"));
                eventually(() -> new ClusterHttpClient(nodes)
                        .ok("GET", "n2", "/v1/namespaces/shop/services/orders/instances/a", ""));
                assertThat(new EurekaTestClient(nodes.http("n1")).status("GET", "/eureka/apps"))
                        .isEqualTo(404);
                assertThat(at("n1").with("origin", "http://other.example").status("DELETE", "/apps/ORDERS/a"))
                        .isEqualTo(403);

                eureka.unavailable = true;
                eventually(() ->
                        assertThat(at("n2").status("DELETE", "/apps/ORDERS/a")).isEqualTo(404));
                AtomicReference<String> leader = new AtomicReference<>("");
                eventually(() -> assertThat(leader.updateAndGet(
                                former -> nodes.status("n1").getHeader().getLeaderId()))
                        .isNotEmpty());
                String lost = String.valueOf(leader.get());
                nodes.stop(lost);
                eureka.unavailable = false;

                eventually(() -> at(nodes.others(lost).get(0)).register("ORDERS/b", LONG_LEASE));
                eventually(() -> assertThat(eureka.instances).containsOnlyKeys("b", "there"));
                for (String id : nodes.others(lost)) {
                    eventually(
                            () -> assertThat(at(id).get("/apps/delta").hash()).isEqualTo("UP_2_"));
                    eventually(() -> assertThat(at(id).get("/apps/delta").findValues("actionType"))
                            .contains("DELETED"));
                }
            }
        }
    }

    /** Sends eight heartbeats at once, so that all but the first wait for a batch. Returns their status codes. */
    private static List<Integer> concurrentHeartbeats(EurekaTestClient client, String path) {
        List<CompletableFuture<Integer>> statuses = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> client.status("PUT", path), task -> new Thread(task).start()))
                .limit(8)
                .toList();
        return statuses.stream().map(CompletableFuture::join).toList();
    }

    private int port(String id) {
        return ports.get(Integer.parseInt(id.substring(1)) - 1);
    }

    private EurekaTestClient at(String id) {
        return new EurekaTestClient("http://127.0.0.1:" + port(id) + "/eureka");
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(90)).untilAsserted(assertion);
    }
}
