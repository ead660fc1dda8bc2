package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the lists of the whole catalog that have a topic of their own: the Consul nodes, and the checks that do not pass. */
class ConsulWholeCatalogTest {
    @AutoClose
    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulWholeCatalogTest() throws Exception {}

    @Test
    void theListOfNodesIsWokenOnlyByAChangeOfANode() {
        register("h1", "a", "passing");
        addOnHost("web", "p1", "h2");
        long index = agent.index("catalog/nodes");

        register("h1", "a", "critical");
        register("h1", "b", "passing");
        addOnHost("web", "p2", "h2");
        agent.node.applyAsOperator(Fixtures.deregister("web/p1", 0));
        var waiting = agent.sendAsync("GET catalog/nodes?index=" + index);
        agent.awaitWaiting(1);

        agent.node.applyAsOperator(Fixtures.deregister("web/p2", 0));
        assertThat(waiting.join().body()).contains("h1").doesNotContain("h2");
    }

    @Test
    void theListOfNodesIsWokenByAServiceThatRevealsItsNodeToTheCaller() {
        addOnHost("db", "p1", "h1");
        agent.node.applyAsOperator(AuthFixtures.grant("some", AuthFixtures.rule(AccessVerb.DISCOVER, "web")));
        agent.node.applyAsOperator(new SetClosed(true));
        String[] token = {"X-Consul-Token", AuthFixtures.token("some")};
        var first = agent.sendAsync("GET catalog/nodes", token).join();
        var waiting = agent.sendAsync("GET catalog/nodes?index=" + ConsulApiFixture.index(first), token);
        agent.awaitWaiting(1);

        addOnHost("web", "p2", "h1");

        assertThat(first.body()).isEqualTo("[]");
        assertThat(waiting.join().body()).contains("h1");
    }

    @Test
    void theCriticalChecksAreWokenOnlyByACriticalCheck() {
        register("h1", "failed", "critical");
        long index = agent.index("health/state/critical");

        register("h1", "a", "passing");
        register("h2", "b", "warning");
        addOnHost("web", "p1", "h3");
        var waiting = agent.sendAsync("GET health/state/critical?index=" + index);
        agent.awaitWaiting(1);

        register("h1", "failed", "passing");
        assertThat(waiting.join().body()).isEqualTo("[]");
    }

    @Test
    void theFailingChecksAreThoseOfTheFullListAfterEachChange() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 60; i++) {
            String node = "h" + random.nextInt(2);
            String id = "s" + random.nextInt(3);
            String status = List.of("passing", "warning", "critical").get(random.nextInt(3));
            switch (random.nextInt(8)) {
                case 0 -> deregisterIfPresent("'Node':'" + node + "'");
                case 1 -> deregisterIfPresent("'Node':'" + node + "','ServiceID':'" + id + "'");
                case 2, 3 ->
                    agent.put("catalog/register {'Node':'" + node
                            + "','Address':'10.0.0.1','Check':{'Name':'disk','Status':'" + status + "'}}");
                default -> register(node, id, status);
            }
            // The services follow their node in the background.
            await().pollDelay(Duration.ZERO).untilAsserted(this::assertFailingChecksMatchTheFullList);
        }
    }

    @Test
    void preservedInstancesAreCriticalWhileAnotherIsAlive() throws IOException {
        agent.node.log.change(registry -> {
            registry.registerMany("orders", 6, 30_000, 30_000);
            registry.advance(30_000);
            registry.expireAll();
        });
        assertThat(agent.get("health/state/critical")).isEmpty();
        var waiting = agent.sendAsync("GET health/state/critical?index=" + agent.index("health/state/critical"));
        agent.awaitWaiting(1);

        addOnHost("orders", "y", "h1");

        assertThat(ConsulApiFixture.JSON.readTree(waiting.join().body())).hasSize(6);
        assertFailingChecksMatchTheFullList();
    }

    private void assertFailingChecksMatchTheFullList() throws IOException {
        for (String state : List.of("warning", "critical")) {
            JsonNode expected = agent.get("health/state/any?filter=Status==" + state);
            assertThat(agent.get("health/state/" + state)).isEqualTo(expected);
        }
    }

    private void register(String node, String id, String status) {
        agent.put("catalog/register {'Node':'" + node + "','Address':'10.0.0.1','Service':{'Service':'api','ID':'" + id
                + "'},'Check':{'Name':'" + id + "','ServiceID':'" + id + "','Status':'" + status + "'}}");
    }

    private void addOnHost(String service, String id, String host) {
        agent.add(ConsulApiFixture.nonConsulInstance(service, id)
                .endpoints(List.of(new Endpoint("", "http://" + host + ":80"))));
    }

    private void deregisterIfPresent(String fields) {
        assertThat(agent.send("PUT catalog/deregister {" + fields + '}')).matches("200 true|404 Unknown .*");
    }
}
