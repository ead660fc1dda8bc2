package io.serviceregistry.node.sync.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.consul.ConsulApiFixture;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Consul bridge round by round against an in-memory Consul catalog. */
class ConsulBridgeTest {
    private final ConsulApiFixture registry = new ConsulApiFixture();
    private final FakeConsul consul = new FakeConsul();
    private final ConsulBridge bridge = registry.api.bridge(consul);

    ConsulBridgeTest() throws Exception {
        consul.register("old", "passing");
        registry.register("'Name':'web','ID':'new','Port':2,'Meta':{'a.b':'1','c':'2'}");
        bridge.tick();
    }

    @AfterEach
    void close() throws Exception {
        registry.close();
    }

    @Test
    void copiesEachInstanceOnceAndThenWritesNothing() throws Exception {
        long index = registry.index("catalog/services");
        int writes = consul.writes;
        bridge.tick();
        registry.api.bridge(consul).tick(); // the bridge of a new leader

        assertThat(registry.findValues("ServiceID", "health/service/web?passing"))
                .containsExactly("new", "old");
        assertThat(consul.entries).containsOnlyKeys("host/old", "registry-local-127.0.0.1/new");
        assertThat(consul.entries.toString()).doesNotContain("a.b");
        assertThat(registry.index("catalog/services")).isEqualTo(index);
        assertThat(consul.writes).isEqualTo(writes);
    }

    @Test
    void syncsStatusesAndRemovalsAlsoWithAccessControl() throws Exception {
        registry.put("agent/service/maintenance/new?enable=true");
        consul.register("old", "warning");
        bridge.tick();
        assertThat(registry.findValues("ServiceID", "health/state/warning")).containsExactly("old");
        assertThat(consul.entries.toString()).contains("critical");

        registry.put("agent/service/deregister/new");
        consul.entries.remove("host/old");
        registry.node.applyAsOperator(new SetClosed(true));
        bridge.tick();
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
        bridge.tick();
        consul.entries.remove("host/old");
        bridge.tick();
        assertThat(registry.instances("web")).isEqualTo(moved);
    }

    @Test
    void keepsCopiesDuringAnOutageOfEitherSide() {
        for (String path : List.of("catalog/services", "health/service/web")) {
            consul.failing = path;
            bridge.tick();
        }
        consul.failing = "";
        consul.names = "{}"; // Consul's response to a token without permissions
        bridge.tick();
        registry.advanceAndExpire(Duration.ofMinutes(2));
        registry.node.barrier = failedFuture(new NoQuorumException("alone"));
        bridge.tick();
        assertThat(registry.instances("web")).hasSize(2).allMatch(InstanceView::countsAsHealthy);
        assertThat(consul.entries).hasSize(2);
    }

    @Test
    void defersRemovalsAfterConsulRestartsEmpty() {
        consul.entries.clear();
        consul.nodes.clear();
        bridge.tick();
        bridge.tick();
        assertThat(registry.instances("web")).hasSize(2);
        assertThat(consul.entries).hasSize(1);

        registry.node.clock.advance(ConsulBridge.REFILL_TIMEOUT);
        bridge.tick();
        bridge.tick();
        assertThat(registry.instances("web")).hasSize(1);
    }

    @Test
    void anInvalidEntryDoesNotBlockOthers() throws Exception {
        consul.register("a".repeat(300), "passing");
        consul.register("b", "passing");
        consul.names = "{'consul':[],'huge':[],'web':[]}";
        consul.failing = "health/service/huge";
        bridge.tick();
        assertThat(registry.findValues("ServiceID", "catalog/service/web")).containsExactly("new", "b", "old");
    }

    @Test
    void sendsTheUrlPasswordAsTheToken() throws Exception {
        registry.node.applyAsOperator(
                AuthFixtures.grant("bridge", AuthFixtures.rule(AccessVerb.DISCOVER, "*")), new SetClosed(true));
        ConsulAgentClient agent = new HttpConsulAgentClient(ServerUrl.parse(
                "url", "http://:" + AuthFixtures.token("bridge") + "@127.0.0.1:" + registry.http.port()));
        assertThat(RemoteConsulCatalog.read(agent, "other").originals()).hasSize(2);
        assertThatThrownBy(() -> agent.put("catalog/deregister", ConsulApiFixture.json("{'Node':'host'}")))
                .hasMessageStartingWith("Consul returned 403");
    }

    /** An in-memory Consul whose only service with instances is {@code web}. */
    private static final class FakeConsul implements ConsulAgentClient {
        final Map<String, JsonNode> entries = new TreeMap<>();
        final Set<String> nodes = new TreeSet<>();
        String names = "{'consul':[],'web':[]}";
        String failing = "";
        int writes;

        void register(String id, String status) throws IOException {
            put(
                    "catalog/register",
                    ConsulApiFixture.json(
                            "{'Node':'host','Service':{'Service':'web','ID':'%s'},'Checks':[{'Status':'%s'}]}"
                                    .formatted(id, status)));
        }

        @Override
        public Response get(String path) throws IOException {
            if (path.equals(failing)) {
                throw new ConsulApiException(500, "No cluster leader");
            }
            String node = nodes.contains(path.replace("catalog/node/", "")) ? "{'Node':{}}" : "null";
            JsonNode json = path.startsWith("health/")
                    ? ConsulApiFixture.JSON.valueToTree(entries.values())
                    : ConsulApiFixture.json(path.equals("catalog/services") ? names : node);
            return new Response(json, writes + "/" + entries.size());
        }

        @Override
        public void put(String path, JsonNode body) {
            writes++;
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
