package io.serviceregistry.node.migration.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.ConsulApiFixture;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Consul bridge round by round against an in-memory Consul catalog. */
class ConsulBridgeTest {
    private final ConsulApiFixture registry = new ConsulApiFixture();
    private final FakeConsul consul = new FakeConsul();
    private final BridgeRegistryAccess local =
            new BridgeRegistryAccess("local", registry.node.useCases, () -> 1, registry.node.clock);
    private final ConsulBridge bridge = newBridge();

    ConsulBridgeTest() throws Exception {
        consul.register("old", "passing");
        registry.register("'Name':'web','ID':'new','Port':2,'Meta':{'a.b':'1','c':'2'}");
        bridge.runRound();
    }

    @AfterEach
    void close() throws Exception {
        registry.close();
        consul.server.stop(0);
    }

    @Test
    void copiesEachInstanceOnceAndThenWritesNothing() throws Exception {
        long index = registry.index("catalog/services");
        int writes = consul.writes.get();
        bridge.runRound();
        newBridge().runRound(); // the bridge of a new leader

        assertThat(registry.serviceIds("health/service/web?passing")).containsExactly("new", "old");
        assertThat(consul.entries).containsOnlyKeys("host/old", "registry-local-127.0.0.1/new");
        assertThat(consul.entries.toString()).doesNotContain("a.b");
        assertThat(registry.index("catalog/services")).isEqualTo(index);
        assertThat(consul.writes).hasValue(writes);
    }

    @Test
    void aCopyFollowsTheMetadataAndAddressesOfItsNode() throws Exception {
        String node = "'Node':'db1','Address':'10.0.0.7','TaggedAddresses':{'wan':'192.0.2.7'},'NodeMeta':%s";
        for (String rack : List.of("r1", "r2")) {
            String fields = node.formatted("{'rack':'" + rack + "','not.valid':'x'}");
            registry.put("catalog/register {" + fields + ",'Service':{'Service':'web','Address':'172.17.0.2'}}");
            bridge.runRound();

            JsonNode copy = consul.entries.get("registry-local-db1/web");
            assertThat(copy.at("/Node/Meta"))
                    .isEqualTo(ConsulApiFixture.json("{'registry-bridge':'local','rack':'" + rack + "'}"));
            assertThat(Stream.of("/Address", "/TaggedAddresses/wan", "/Service/Address")
                            .map(path -> copy.at(path).asText()))
                    .containsExactly("10.0.0.7", "192.0.2.7", "172.17.0.2");
        }
    }

    @Test
    void anInstanceOfAnotherApiDoesNotEraseTheMetadataOfItsNode() throws Exception {
        registry.put(
                "catalog/register {'Node':'10.0.0.7','Address':'10.0.0.7','NodeMeta':{'rack':'r1'},'Service':{'Service':'web'}}");
        registry.node.applyAsOperator(Fixtures.register(InstanceSpec.builder(Fixtures.key("web/native"))
                .endpoints(List.of(new Endpoint("", "http://10.0.0.7:80")))
                .build()));
        bridge.runRound();

        assertThat(Stream.of("web", "web:native")
                        .map(id -> consul.entries.get("registry-local-10.0.0.7/" + id))
                        .map(copy -> copy.at("/Node/Meta/rack").asText()))
                .containsExactly("r1", "r1");
    }

    @Test
    void syncsStatusesAndRemovalsAlsoWithAccessControl() throws Exception {
        registry.put("agent/service/maintenance/new?enable=true");
        consul.register("old", "warning");
        bridge.runRound();
        assertThat(registry.findValues("ServiceID", "health/state/warning")).containsExactly("old");
        assertThat(consul.entries.toString()).contains("critical");

        registry.put("agent/service/deregister/new");
        consul.entries.remove("host/old");
        registry.node.applyAsOperator(new SetClosed(true));
        bridge.runRound();
        assertThat(registry.instances("web")).isEmpty();
        assertThat(consul.nodes).containsOnly("host", "registry-local");
    }

    @Test
    void keepsAnInstanceThatMigratedToTheRegistry() {
        assertThat(registry.send("PUT /_node/host/v1/agent/service/maintenance/old?enable=1"))
                .contains("in Consul");
        assertThat(registry.send("PUT /_node/host/v1/agent/check/pass/service:old"))
                .startsWith("404");
        registry.register("'Name':'web','ID':'old'", "X-Registry-Node", "host");
        List<InstanceView> moved = registry.instances("web");
        bridge.runRound();
        consul.entries.remove("host/old");
        bridge.runRound();
        assertThat(registry.instances("web")).isEqualTo(moved);
    }

    @Test
    void keepsCopiesDuringAnOutageOfEitherSide() {
        for (String path : List.of("catalog/services", "health/service/web")) {
            consul.failing = path;
            bridge.runRound();
        }
        consul.failing = "";
        consul.names = "{}"; // Consul's response to a token without permissions
        bridge.runRound();
        registry.advanceAndExpire(Duration.ofMinutes(2));
        registry.node.barrier = failedFuture(new NoQuorumException("alone"));
        bridge.runRound();
        assertThat(registry.instances("web")).hasSize(2).allMatch(InstanceView::isOffered);
        assertThat(consul.entries).hasSize(2);
    }

    @Test
    void defersRemovalsAfterConsulRestartsEmpty() {
        consul.entries.clear();
        consul.nodes.clear();
        bridge.runRound();
        bridge.runRound();
        assertThat(registry.instances("web")).hasSize(2);
        assertThat(consul.entries).hasSize(1);

        registry.node.clock.advance(Reconciler.REFILL_TIMEOUT);
        bridge.runRound();
        bridge.runRound();
        assertThat(registry.instances("web")).hasSize(1);
    }

    @Test
    void keepsTheCopiesOfAnEarlierClusterWhileTheRegistryRefills() throws Exception {
        try (ConsulApiFixture emptied = new ConsulApiFixture()) {
            emptied.node.clock.advance(Duration.ofHours(2)); // the clock starts at a negative time
            ConsulBridge successor = newBridge(emptied);
            successor.runRound(); // before the cluster has its bootstrap id
            emptied.node.applyAsOperator(new FoundCluster(emptied.node.clock.wallMillis() * 1_000));
            emptied.register("'Name':'web','ID':'brief','Port':3");
            successor.runRound();
            assertThat(consul.entries).containsKey("registry-local-127.0.0.1/brief");

            emptied.put("agent/service/deregister/brief");
            successor.runRound();
            assertThat(consul.entries).containsOnlyKeys("host/old", "registry-local-127.0.0.1/new");

            emptied.node.clock.advance(Reconciler.REFILL_TIMEOUT);
            successor.runRound();
            assertThat(consul.entries).containsOnlyKeys("host/old");
        }
    }

    @Test
    void aPartialReadOfAnEmptiedConsulDoesNotEndTheRefillTimeout() {
        consul.entries.clear();
        consul.nodes.clear();
        consul.failing = "health/service/web";
        bridge.runRound();
        consul.failing = "";
        registry.node.clock.advance(Duration.ofMinutes(1));
        bridge.runRound();
        assertThat(registry.instances("web")).hasSize(2);
    }

    /** The expected values are those of the released versions, which must recognize the copies during an upgrade. */
    @Test
    void marksCopiesAsReleasedVersionsDo() throws Exception {
        assertThat(consul.nodes).contains("registry-local");
        JsonNode exported = consul.entries.get("registry-local-127.0.0.1/new");
        assertThat(exported.at("/Node/Meta")).isEqualTo(ConsulApiFixture.json("{'registry-bridge':'local'}"));
        assertThat(exported.at("/Checks/0/CheckID").asText()).isEqualTo("service:new");
        assertThat(exported.at("/Checks/0/Notes").asText()).matches("Copy [0-9a-f-]{36}");
        assertThat(registry.instances("web"))
                .filteredOn(view -> view.instance().key().instanceId().equals("host/old"))
                .singleElement()
                .matches(view -> view.instance().spec().origin().document().contains("\"copied\":true"));
    }

    @Test
    void anInvalidEntryDoesNotBlockOthers() throws Exception {
        consul.register("a".repeat(300), "passing");
        consul.register("b", "passing");
        consul.names = "{'consul':[],'huge':[],'web':[]}";
        consul.failing = "health/service/huge";
        bridge.runRound();
        assertThat(registry.findValues("ServiceID", "catalog/service/web")).containsExactly("new", "b", "old");
    }

    @Test
    void sendsTheUrlPasswordAsTheToken() throws Exception {
        registry.node.applyAsOperator(
                AuthFixtures.grant("bridge", AuthFixtures.rule(AccessVerb.DISCOVER, "*")), new SetClosed(true));
        ConsulAgentClient agent = new ConsulAgentClient(ExternalHttpClient.forConsul(ServerUrl.parse(
                "url", "http://:" + AuthFixtures.token("bridge") + "@127.0.0.1:" + registry.http.port())));
        assertThat(new RemoteConsulCatalog(agent, local).originals).hasSize(2);
        assertThatThrownBy(() -> agent.put("catalog/deregister", ConsulApiFixture.json("{'Node':'host'}")))
                .hasMessageStartingWith("Consul returned 403");
    }

    @Test
    void doesNotRevealATokenThatIsNotAValidHeaderValue() {
        ServerUrl url = ServerUrl.parse(
                "url",
                "http://:top%0Asecret@127.0.0.1:" + consul.server.getAddress().getPort());
        assertThatThrownBy(() -> new ConsulAgentClient(ExternalHttpClient.forConsul(url)).get("catalog/services"))
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @Test
    void theImportedCopiesAreDownIfConsulStaysUnreadable() throws Exception {
        registry.node.clock.advance(Reconciler.MAX_COPY_AGE);
        bridge.runRound();
        consul.names = "{}"; // as for a token that has lost its permissions
        registry.node.clock.advance(Reconciler.MAX_COPY_AGE.minusSeconds(1));
        bridge.runRound();
        assertThat(registry.serviceIds("health/service/web?passing")).containsExactly("new", "old");

        registry.node.clock.advance(Duration.ofSeconds(1));
        bridge.runRound();
        assertThat(registry.serviceIds("health/service/web?passing")).containsExactly("new");

        consul.names = "{'consul':[],'web':[]}";
        bridge.runRound();
        assertThat(registry.serviceIds("health/service/web?passing")).containsExactly("new", "old");
    }

    private ConsulBridge newBridge() {
        return newBridge(registry);
    }

    private ConsulBridge newBridge(ConsulApiFixture of) {
        String url = "http://127.0.0.1:" + consul.server.getAddress().getPort();
        return new ConsulBridge(
                ServerUrl.parse("url", url),
                of.api.catalogs(),
                new BridgeRegistryAccess("local", of.node.useCases, () -> 1, of.node.clock));
    }

    /** A fake Consul on a loopback socket whose only service with instances is {@code web}. */
    private static final class FakeConsul {
        final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        final Map<String, JsonNode> entries = new ConcurrentSkipListMap<>();
        final Set<String> nodes = new ConcurrentSkipListSet<>();
        volatile String names = "{'consul':[],'web':[]}";
        volatile String failing = "";
        final AtomicInteger writes = new AtomicInteger();

        FakeConsul() throws IOException {
            server.createContext("/v1/", this::serve);
            server.start();
        }

        void register(String id, String status) throws IOException {
            put(
                    "catalog/register",
                    ConsulApiFixture.json(
                            "{'Node':'host','Service':{'Service':'web','ID':'%s'},'Checks':[{'Status':'%s'}]}"
                                    .formatted(id, status)));
        }

        private void serve(HttpExchange exchange) throws IOException {
            try (exchange) {
                String path = exchange.getRequestURI().getPath().substring("/v1/".length());
                if (exchange.getRequestMethod().equals("PUT")) {
                    put(path, ConsulApiFixture.JSON.readTree(exchange.getRequestBody()));
                }
                String node = nodes.contains(path.replace("catalog/node/", "")) ? "{'Node':{}}" : "null";
                JsonNode json = path.startsWith("health/")
                        ? ConsulApiFixture.JSON.valueToTree(entries.values())
                        : ConsulApiFixture.json(path.equals("catalog/services") ? names : node);
                exchange.getResponseHeaders().add("X-Consul-Index", writes + "/" + entries.size());
                exchange.getResponseHeaders().add("Connection", "close"); // avoids the delay of Nagle's algorithm
                exchange.sendResponseHeaders(path.equals(failing) ? 500 : 200, 0);
                ConsulApiFixture.JSON.writeValue(exchange.getResponseBody(), json);
            }
        }

        private void put(String path, JsonNode body) {
            writes.incrementAndGet();
            String node = body.path("Node").asText();
            if (path.equals("catalog/deregister")) {
                entries.keySet()
                        .removeIf(key -> key.startsWith(
                                node + '/' + body.path("ServiceID").asText()));
                nodes.removeIf(each -> each.equals(node) && !body.has("ServiceID"));
                return;
            }
            nodes.add(node);
            if (body.has("Service")) {
                ObjectNode entry = body.deepCopy();
                entry.putObject("Node").put("Node", node).put("Address", "h").set("Meta", body.get("NodeMeta"));
                entries.put(node + '/' + body.at("/Service/ID").asText(), entry);
            }
        }
    }
}
