package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.config.ServerUrl;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Gates;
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
class BridgeTest {
    private final Agent here = new Agent();
    private final ManualConsul there = new ManualConsul();
    private final Bridge bridge = here.door.bridge(there);

    BridgeTest() throws Exception {
        there.register("old", "passing");
        here.register("'Name':'web','ID':'new','Port':2,'Meta':{'a.b':'1','c':'2'}");
        bridge.tick();
    }

    @AfterEach
    void close() throws Exception {
        here.close();
    }

    @Test
    void bothSidesHaveEverybodyOnceAndThenNothingIsWritten() throws Exception {
        long index = here.index("catalog/services");
        int writes = there.writes;
        bridge.tick();
        here.door.bridge(there).tick(); // the bridge of a new leader

        assertThat(here.all("ServiceID", "health/service/web?passing")).containsExactly("new", "old");
        assertThat(there.entries).containsOnlyKeys("host/old", "registry-local-127.0.0.1/new");
        assertThat(there.entries.toString()).doesNotContain("a.b");
        assertThat(here.index("catalog/services")).isEqualTo(index);
        assertThat(there.writes).isEqualTo(writes);
    }

    @Test
    void statusesAndRemovalsFollowAlsoInAClosedRegistry() throws Exception {
        here.put("agent/service/maintenance/new?enable=true");
        there.register("old", "warning");
        bridge.tick();
        assertThat(here.all("ServiceID", "health/state/warning")).containsExactly("old");
        assertThat(there.entries.toString()).contains("critical");

        here.put("agent/service/deregister/new");
        there.entries.remove("host/old");
        here.node.operate(new SetClosed(true));
        bridge.tick();
        assertThat(here.instances("web")).isEmpty();
        assertThat(there.nodes).containsOnly("host", "registry-local");
    }

    @Test
    void whoHasMovedHereIsNeitherReplacedNorRemoved() {
        assertThat(here.ask("PUT /_node/host/v1/agent/service/maintenance/old?enable=1"))
                .contains("in Consul");
        assertThat(here.ask("PUT /_node/host/v1/agent/check/pass/service:old")).startsWith("404");
        here.register("'Name':'web','ID':'old'", "X-Registry-Node", "host");
        List<InstanceView> moved = here.instances("web");
        bridge.tick();
        there.entries.remove("host/old");
        bridge.tick();
        assertThat(here.instances("web")).isEqualTo(moved);
    }

    @Test
    void anOutageOfEitherSideEmptiesNothing() {
        for (String path : List.of("catalog/services", "health/service/web")) {
            there.failing = path;
            bridge.tick();
        }
        there.failing = "";
        there.names = "{}"; // Consul's response to a token without permissions
        bridge.tick();
        here.pass(Duration.ofMinutes(2));
        here.node.barrier = failedFuture(new NoQuorumException("alone"));
        bridge.tick();
        assertThat(here.instances("web")).hasSize(2).allMatch(InstanceView::answersAsHealthy);
        assertThat(there.entries).hasSize(2);
    }

    @Test
    void aConsulThatComesBackEmptyHasTimeToBeFilled() {
        there.entries.clear();
        there.nodes.clear();
        bridge.tick();
        bridge.tick();
        assertThat(here.instances("web")).hasSize(2);
        assertThat(there.entries).hasSize(1);

        here.node.clock.advance(Bridge.REFILL);
        bridge.tick();
        bridge.tick();
        assertThat(here.instances("web")).hasSize(1);
    }

    @Test
    void anEntryThatDoesNotFitKeepsNoOtherBack() throws Exception {
        there.register("a".repeat(300), "passing");
        there.register("b", "passing");
        there.names = "{'consul':[],'huge':[],'web':[]}";
        there.failing = "health/service/huge";
        bridge.tick();
        assertThat(here.all("ServiceID", "catalog/service/web")).containsExactly("new", "b", "old");
    }

    @Test
    void thePasswordOfTheUrlIsTheToken() throws Exception {
        here.node.operate(Gates.grant("bridge", Gates.rule(Verb.DISCOVER, "*")), new SetClosed(true));
        RemoteAgent agent = new HttpAgent(
                ServerUrl.parse("url", "http://:" + Gates.token("bridge") + "@127.0.0.1:" + here.http.port()));
        assertThat(RemoteCatalog.read(agent, "other").originals()).hasSize(2);
        assertThatThrownBy(() -> agent.put("catalog/deregister", Agent.json("{'Node':'host'}")))
                .hasMessageStartingWith("Consul returned 403");
    }

    /** An in-memory Consul whose only service with instances is {@code web}. */
    private static final class ManualConsul implements RemoteAgent {
        final Map<String, JsonNode> entries = new TreeMap<>();
        final Set<String> nodes = new TreeSet<>();
        String names = "{'consul':[],'web':[]}";
        String failing = "";
        int writes;

        void register(String id, String status) throws IOException {
            put(
                    "catalog/register",
                    Agent.json("{'Node':'host','Service':{'Service':'web','ID':'%s'},'Checks':[{'Status':'%s'}]}"
                            .formatted(id, status)));
        }

        @Override
        public Answer get(String path) throws IOException {
            if (path.equals(failing)) {
                throw new Refusal(500, "No cluster leader");
            }
            String node = nodes.contains(path.replace("catalog/node/", "")) ? "{'Node':{}}" : "null";
            JsonNode json = path.startsWith("health/")
                    ? Agent.JSON.valueToTree(entries.values())
                    : Agent.json(path.equals("catalog/services") ? names : node);
            return new Answer(json, writes + "/" + entries.size());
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
