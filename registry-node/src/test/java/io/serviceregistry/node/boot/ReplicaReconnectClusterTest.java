package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests HTTP clients that know only a TCP load balancer, and never reconnect by themselves. Their connections lead to a read replica, and
 * new ones to the voter.
 */
class ReplicaReconnectClusterTest {
    /** Longer than an isolated node takes to send all its clients away. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(12);

    private static final String HEALTH = "/v1/health/service/orders";

    @TempDir
    private Path directory;

    private final List<ClientFactory> pools = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final List<PersistentClient> pollers = new ArrayList<>();
    private final List<PersistentClient> waiters = new ArrayList<>();
    private final List<CompletableFuture<AggregatedHttpResponse>> queries = new ArrayList<>();
    private NodeProcesses nodes;
    private RestNode voter;
    private TcpProxy link;
    private TcpProxy balancer;
    private CompletableFuture<AggregatedHttpResponse> eventStream;

    private void connectClientsToTheReplica(Supplier<String> replicaSettings) {
        nodes = NodeProcesses.planned(1, directory, NodeEnvironment.LOOPBACK)
                .withHttp(1)
                .withSettings(id -> (id.equals("n1") ? "  bind-host: 127.0.0.2\n" : replicaSettings.get()) + """
                        consul: {enabled: true}
                        eureka: {enabled: true}
                        kv: {enabled: true}
                        """);
        nodes.start();
        String replicaId = nodes.addReplica();
        int peerPort = nodes.member("n1").peerPort();
        link = new TcpProxy(new InetSocketAddress("127.0.0.1", peerPort), new InetSocketAddress("127.0.0.2", peerPort));
        balancer = TcpProxy.to(
                new InetSocketAddress("127.0.0.1", nodes.member("r1").httpPort()));
        proxies.addAll(List.of(link, balancer));
        nodes.start(replicaId);
        voter = new RestNode("http://127.0.0.2:" + nodes.member("n1").httpPort());
        RestNode replica = new RestNode("http://" + nodes.member("r1").http()).awaitReady();
        replica.register("before-the-fault");
        replica.ok("PUT", "/v1/kv/color", "before-the-fault");

        for (String scheme : List.of("h1c", "h2c")) {
            for (String path : List.of(HEALTH + "?passing", HEALTH + "?stale", "/v1/kv/color?raw")) {
                PersistentClient client = new PersistentClient(scheme, path);
                String index = client.read().headers().get("X-Consul-Index");
                waiters.add(client);
                queries.add(client.send(path + "&wait=10m&index=" + index));
            }
            for (String path : List.of("/eureka/apps", "/prometheus/sd", HEALTH + "?stale")) {
                pollers.add(new PersistentClient(scheme, path));
            }
        }
        PersistentClient browser = new PersistentClient("h1c", HEALTH);
        browser.read();
        eventStream = browser.send("/v1/watch?services=orders&read.consistency=local");
        RestNode.eventually(() -> assertAllRead(pollers, "before-the-fault"));
        assertThat(replica.instances()).hasSize(1); // its read barrier comes after those of the queries
        balancer.route(new InetSocketAddress("127.0.0.2", nodes.member("n1").httpPort()));
    }

    @AfterEach
    void stop() {
        pools.forEach(ClientFactory::close);
        proxies.forEach(TcpProxy::close);
        nodes.close();
    }

    @Test
    @LongForm
    void everyClientLeavesACutOffReplicaWithoutAFailedRequest() {
        connectClientsToTheReplica(() -> "");
        link.cut();
        voter.register("after-the-fault");
        voter.ok("PUT", "/v1/kv/color", "after-the-fault");

        await().atMost(RECONNECT_TIME.multipliedBy(2)).until(() -> !balancer.hasConnections());

        assertThat(queries)
                .allSatisfy(query -> assertThat(query.join().contentUtf8()).contains("before-the-fault"));
        assertThat(eventStream.join().contentUtf8()).contains("event: error", "cut off from the cluster");
        assertAllRead(waiters, "after-the-fault");
        assertAllRead(pollers, "after-the-fault");
    }

    @Test
    void withoutAnyQuorumClientsKeepTheirConnectionsWaitsAndStaleReads() {
        connectClientsToTheReplica(() -> "");
        long connections = balancer.acceptedConnections();

        nodes.kill("n1");

        await().during(RECONNECT_TIME).atMost(RestNode.TIMEOUT).until(() -> !eventStream.isDone());
        assertThat(queries).noneMatch(CompletableFuture::isDone);
        assertAllRead(pollers, "before-the-fault");
        assertThat(balancer.acceptedConnections()).isEqualTo(connections);
    }

    @Test
    @LongForm
    void ifTheVotersAreSilentClientsStayUntilTheLoadBalancerHasAReadyNode() {
        connectClientsToTheReplica(() -> "  balancer-address: " + balancer.hostAndPort() + "\n");
        balancer.route(new InetSocketAddress("127.0.0.1", FreePorts.find(1).get(0)));

        link.cut();

        await().during(RECONNECT_TIME.plusSeconds(3)).atMost(RestNode.TIMEOUT).until(() -> !eventStream.isDone());
        assertThat(queries).noneMatch(CompletableFuture::isDone);
        assertAllRead(pollers, "before-the-fault");

        voter.register("after-the-fault");
        balancer.route(new InetSocketAddress("127.0.0.2", nodes.member("n1").httpPort()));

        await().atMost(RECONNECT_TIME).until(() -> queries.stream().allMatch(CompletableFuture::isDone));
        RestNode.eventually(() -> assertAllRead(pollers, "after-the-fault"));
    }

    @Test
    @LongForm
    void clientsLeaveAReplicaThatCannotReachTheRestartedVoterOnceTheLoadBalancerHasAReadyNode() {
        connectClientsToTheReplica(() -> "  balancer-address: " + balancer.hostAndPort() + "\n");
        RestNode replica = new RestNode("http://" + nodes.member("r1").http());
        nodes.kill("n1");
        await().during(RECONNECT_TIME).atMost(RestNode.TIMEOUT).until(() -> !eventStream.isDone());
        assertThat(replica.status().get("awaits_quorum").asBoolean()).isTrue();

        link.reject();
        nodes.start("n1");
        voter.awaitReady();

        await().atMost(RECONNECT_TIME.multipliedBy(2)).until(eventStream::isDone);
        assertThat(eventStream.join().contentUtf8()).contains("cut off from the cluster");
        assertThat(replica.status().get("awaits_quorum").asBoolean()).isFalse();
    }

    @Test
    void aGracefulStopFailsNoRequestIfALoadBalancerChecksTheReadiness() {
        connectClientsToTheReplica(() -> "");
        InetSocketAddress replica =
                new InetSocketAddress("127.0.0.1", nodes.member("r1").httpPort());
        WebClient checks = WebClient.of("h1c://" + nodes.member("r1").http());
        BooleanSupplier isReady =
                () -> checks.get("/readyz").aggregate().join().status().isSuccess();
        balancer.route(replica);
        await().during(Duration.ofSeconds(2))
                .pollInterval(Duration.ofMillis(500))
                .until(isReady::getAsBoolean);

        nodes.process("r1").signal("TERM");

        await().until(() -> !isReady.getAsBoolean());
        assertAllRead(List.of(new PersistentClient("h1c", HEALTH)), "before-the-fault");
        balancer.route(new InetSocketAddress("127.0.0.2", nodes.member("n1").httpPort()));
        await().atMost(RestNode.TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
            assertAllRead(pollers, "before-the-fault");
            return !nodes.isRunning("r1");
        });
        assertThat(queries)
                .allSatisfy(query -> assertThat(query.join().contentUtf8()).contains("before-the-fault"));
        assertThat(eventStream.join().contentUtf8()).contains("event: error", "stopping");
        assertAllRead(waiters, "before-the-fault");
        assertThat(nodes.process("r1").exitCode()).hasValue(0);
    }

    private static void assertAllRead(List<PersistentClient> clients, String text) {
        clients.forEach(client ->
                assertThat(client.read().contentUtf8()).as(client.path).contains(text));
    }

    private final class PersistentClient {
        private final WebClient http;
        private final String path;

        PersistentClient(String scheme, String path) {
            ClientFactory pool = ClientFactory.builder().idleTimeoutMillis(0).build();
            pools.add(pool);
            this.http = WebClient.builder(scheme + "://" + balancer.hostAndPort())
                    .factory(pool)
                    .responseTimeout(RestNode.TIMEOUT.multipliedBy(2))
                    .build();
            this.path = path;
        }

        AggregatedHttpResponse read() {
            return send(path).join();
        }

        CompletableFuture<AggregatedHttpResponse> send(String target) {
            return http.get(target).aggregate();
        }
    }
}
