package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the Consul API selects a namespace, and that namespaces are separate. */
class ConsulNamespacesTest {
    private static final String HEADER = "X-Consul-Namespace";

    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulNamespacesTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void theBodyPrecedesTheParameterWhichPrecedesTheHeader() throws Exception {
        agent.put("agent/service/register?ns=query {'Name':'web','ID':'1','Namespace':'body'}", HEADER, "header");
        agent.put("agent/service/register?ns=query {'Name':'web','ID':'2','Namespace':''}", HEADER, "header");
        agent.put("agent/service/register?ns= {'Name':'web','ID':'3'}", HEADER, "header");
        agent.put("agent/service/register?ns=default {'Name':'web','ID':'4'}", HEADER, "header");
        agent.put("agent/service/register {'Name':'web','ID':'5','n\\u0061me_SPACE':'body'}");
        agent.put(
                "catalog/register {'Node':'n','Address':'h','Service':{'Service':'web','ID':'6','Namespace':'body'}}");

        assertThat(agent.serviceIds("health/service/web?ns=body")).containsExactlyInAnyOrder("1", "5", "6");
        assertThat(agent.serviceIds("health/service/web?ns=query")).containsExactly("2");
        assertThat(agent.get("catalog/service/web", HEADER, "header").findValuesAsText("ServiceID"))
                .containsExactly("3");
        assertThat(agent.serviceIds("health/service/web")).containsExactly("4");
        assertThat(agent.findValues("Namespace", "health/service/web?ns=query")).containsOnly("query");
        assertThat(agent.findValues("Namespace", "health/service/web")).isEmpty();
    }

    @Test
    void theSameIdNamesAnotherServiceAndKeyInEachNamespace() throws Exception {
        for (String namespace : List.of("shop", "pay")) {
            agent.register("'Name':'web','Check':{'TTL':'1h'}", HEADER, namespace);
            assertThat(agent.send("PUT kv/owner?ns=" + namespace + ' ' + namespace))
                    .isEqualTo("200 true");
        }
        agent.put("agent/check/pass/service:web?ns=shop");

        assertThat(agent.serviceIds("health/service/web?passing&ns=shop")).containsExactly("web");
        assertThat(agent.serviceIds("health/service/web?passing&ns=pay")).isEmpty();
        assertThat(agent.send("GET kv/owner?raw&ns=pay")).isEqualTo("200 pay");
        assertThat(agent.send("GET kv/owner?raw")).startsWith("404");
        assertThat(agent.send("PUT txn [{'KV':{'Verb':'get','Key':'owner','Namespace':'shop'}}]"))
                .contains("c2hvcA==");

        agent.put("agent/service/deregister/web?ns=pay");

        assertThat(agent.get("agent/services?ns=pay")).isEmpty();
        assertThat(agent.get("agent/services?ns=shop")).hasSize(1);
    }

    @Test
    void rejectsARequestForSeveralNamespacesOrAReservedOne() {
        for (String line : List.of(
                "txn [{'KV':{'Verb':'get','Key':'a','Namespace':'shop'}},{'KV':{'Verb':'get','Key':'a'}}]",
                "session/create {'ServiceChecks':[{'ID':'a','Namespace':'shop'}]}",
                "agent/service/register {'Name':'a','Namespace':'pay','Checks':[{'TTL':'9s','Namespace':'shop'}]}")) {
            assertThat(agent.send("PUT " + line)).startsWith("400 The request names several namespaces");
        }
        assertThat(agent.send("GET catalog/services?ns=_consul.default")).startsWith("400 Invalid namespace");
    }

    @Test
    void aBlockingQueryWaitsForItsOwnNamespace() {
        String path = "health/service/web?ns=shop";
        var query = agent.sendAsync("GET " + path + "&index=" + agent.index(path));
        agent.awaitWaiting(1);

        agent.register("'Name':'web','ID':'other'");
        agent.register("'Name':'web','ID':'own'", HEADER, "shop");

        assertThat(query.join().body()).contains("own").doesNotContain("other");
    }

    @Test
    void listsOfAllNamespacesNameTheNamespaceOfEachEntry() throws Exception {
        for (String namespace : List.of("default", "shop")) {
            agent.put("/_node/n/v1/agent/service/register?ns=" + namespace + " {'Name':'web','Tags':['" + namespace
                    + "'],'Check':{'TTL':'1h'}}");
            assertThat(agent.send("PUT kv/app/owner?ns=" + namespace + " x")).startsWith("200");
            assertThat(agent.send("PUT session/create?ns=" + namespace + " {'Checks':[]}"))
                    .startsWith("200");
        }

        for (String path : List.of(
                "catalog/service/web?",
                "health/service/web?",
                "health/checks/web?",
                "health/state/any?",
                "health/state/critical?",
                "health/node/n?",
                "catalog/node-services/n?",
                "kv/app?recurse&",
                "session/list?")) {
            assertThat(agent.findValues("Namespace", path + "ns=*")).as(path).containsOnly("default", "shop");
        }
        assertThat(agent.get("catalog/services?ns=*").get("web")).hasToString("[\"default\",\"shop\"]");
        assertThat(agent.findValues("Namespace", "health/service/web?tag=shop&ns=*"))
                .containsOnly("shop");
        assertThat(agent.get("health/service/web?passing&ns=*")).isEmpty();
    }

    @Test
    void allNamespacesAreOnlyForListsOfTheLocalDatacenter() {
        for (String line : List.of(
                "GET kv/a?",
                "DELETE kv/a?recurse&",
                "PUT agent/service/deregister/web?",
                "GET health/service/web?peer=p&")) {
            assertThat(agent.send(line + "ns=*")).as(line).startsWith("400");
        }
        assertThat(agent.send("GET health/service/web?dc=other&ns=*")).doesNotStartWith("200");
    }

    @Test
    void aBlockingQueryOfAllNamespacesFindsANewOne() {
        agent.register("'Name':'web','ID':'old'", HEADER, "shop");
        String path = "health/service/web?ns=*";
        var query = agent.sendAsync("GET " + path + "&index=" + agent.index(path));
        agent.awaitWaiting(1);

        agent.register("'Name':'web','ID':'added'", HEADER, "pay");

        assertThat(query.join().body()).contains("old", "added");
    }

    @Test
    void aServiceThatAnotherNodeRegisteredOpensItsNamespaceForTheTimers() throws Exception {
        InstanceSpec registered;
        try (ConsulApiFixture other = new ConsulApiFixture()) {
            other.register("'Name':'web','Check':{'TTL':'1h','Status':'passing'}", HEADER, "shop");
            registered = instanceOf(other).instance().spec();
        }
        agent.add(registered.toBuilder());

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(agent.api.openNamespaces()).isEqualTo(2));
    }

    @Test
    void readsOfUnknownNamespacesCloseOnlyIdleOnes() throws Exception {
        String path = "health/service/web?ns=waiting";
        var query = agent.sendAsync("GET " + path + "&index=" + agent.index(path));
        agent.awaitWaiting(1);

        for (int i = 0; i <= ConsulNamespaces.MAX_EMPTY; i++) {
            assertThat(agent.get("health/service/web?stale&ns=n" + i)).isEmpty();
        }

        assertThat(agent.api.openNamespaces()).isEqualTo(1 + ConsulNamespaces.MAX_EMPTY);
        agent.register("'Name':'web'", HEADER, "waiting");
        assertThat(query.join().body()).contains("web");
    }

    private static InstanceView instanceOf(ConsulApiFixture api) {
        return api.node.log.views().current().instances("shop").findAny().orElseThrow();
    }
}
