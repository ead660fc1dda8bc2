package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the reads and blocking queries of the Consul API. */
class ConsulReadsTest {
    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulReadsTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void theCatalogIsReadByServiceTagAndNode() throws Exception {
        agent.register("'Name':'Web','ID':'a','Tags':['x','y']");
        agent.register("'Name':'Web','ID':'b','Tags':['x','z'],'Check':{'TTL':'9s'}");

        assertThat(agent.send("GET catalog/services")).isEqualTo("200 {'Web':['x','y','z'],'consul':[]}");
        assertThat(agent.send("GET catalog/services?filter=ServiceID==b")).isEqualTo("200 {'Web':['x','z']}");
        assertThat(agent.send("GET catalog/service/nobody")).isEqualTo("200 []");
        assertThat(agent.findValues("ServiceID", "catalog/service/web?tag=x&tag=Z"))
                .containsExactly("b");
        assertThat(agent.get("catalog/service/Web").get(0).fieldNames())
                .toIterable()
                .contains(
                        "ID",
                        "Node",
                        "Address",
                        "Datacenter",
                        "TaggedAddresses",
                        "NodeMeta",
                        "ServiceName",
                        "ServiceAddress",
                        "ServiceTags",
                        "ServiceMeta",
                        "ServicePort",
                        "ServiceWeights",
                        "ServiceEnableTagOverride",
                        "CreateIndex",
                        "ModifyIndex");
        for (String passing :
                List.of("passing", "passing=", "passing=1", "passing=True", "filter=not(Checks.Status!=passing)")) {
            assertThat(agent.get("health/service/Web")).hasSize(2);
            assertThat(agent.serviceIds("health/service/Web?" + passing)).containsExactly("a");
        }
        assertThat(agent.get("health/service/Web?passing=false&near=_agent&dc=DC1"))
                .hasSize(2);
        assertThat(agent.get("health/service/Web?filter=Checks.CheckID==serfHealth"))
                .hasSize(2);
        assertThat(agent.get("health/service/Web?tag=")).isEmpty();
        assertThat(agent.get("health/state/maintenance")).isEmpty();
        assertThat(agent.findValues("Status", "health/state/any?filter=Node==127.0.0.1"))
                .containsExactly("passing", "critical");
        assertThat(agent.findValues("Node", "catalog/nodes")).containsExactly("127.0.0.1", "n1", "n2");
        assertThat(agent.get("catalog/node/127.0.0.1").path("Services").fieldNames())
                .toIterable()
                .containsExactly("a", "b");
        assertThat(agent.send("GET agent/health/service/name/Web"))
                .startsWith("503 [")
                .contains("'AggregatedStatus':'passing'");
    }

    @Test
    void presentsTheClusterAsConsulServers() throws Exception {
        assertThat(agent.get("agent/self")).allMatch(JsonNode::isObject);
        assertThat(agent.get("agent/self").path("Stats")).isNotEmpty().allMatch(JsonNode::isObject);
        assertThat(agent.get("agent/self").at("/Config/Datacenter").asText()).isEqualTo("dc1");
        assertThat(agent.findValues("Status", "agent/members")).containsExactly("1", "4", "1");
        assertThat(agent.get("agent/members")).contains(agent.get("agent/self").get("Member"));
        assertThat(agent.findValues("Name", "agent/members?wan=1")).containsExactly("n1.dc1", "n2.dc1");
        assertThat(agent.findValues("Node", "catalog/service/consul")).containsExactly("n1", "n2");
        assertThat(agent.findValues("CheckID", "health/node/n1")).containsExactly("serfHealth");
        assertThat(agent.send("GET catalog/datacenters")).isEqualTo("200 ['dc1']");
        assertThat(agent.get("status/peers")).hasSize(2).contains(agent.get("status/leader"));
    }

    @Test
    void instancesOfOtherProtocolsKeepTheirStatusZoneAndWeight() throws Exception {
        Map.of(
                        DeclaredInstanceStatus.UP,
                        "passing",
                        DeclaredInstanceStatus.STARTING,
                        "critical",
                        DeclaredInstanceStatus.DOWN,
                        "critical",
                        DeclaredInstanceStatus.DRAINING,
                        "maintenance",
                        DeclaredInstanceStatus.OUT_OF_SERVICE,
                        "maintenance")
                .forEach((status, expected) -> {
                    agent.add(ConsulApiFixture.nonConsulInstance("web", "p1").status(status));
                    assertThat(agent.send("GET agent/health/service/id/p1?format=text"))
                            .endsWith(expected);
                });
        agent.register("'Name':'web','Weights':{'Passing':2,'Warning':1}");
        assertThat(agent.findValues("Passing", "health/service/web")).containsExactly("2", "1");

        agent.add(ConsulApiFixture.nonConsulInstance("web", "p1")
                .zone("eu")
                .weight(10)
                .checks(List.of(new HealthCheck("disk", CheckStatus.WARNING, ""))));
        assertThat(agent.findValues("Passing", "health/service/web")).containsExactly("20", "1");
        assertThat(agent.findValues("CheckID", "health/state/warning")).containsExactly("service:p1");
        assertThat(agent.get("agent/service/p1").get("Meta"))
                .isEqualTo(ConsulApiFixture.json("{'zone':'eu','secure':'true'}"));
    }

    @Test
    void eachQueryIsWokenByTheFirstRegistrationAndTheLastRemoval() {
        for (String path :
                List.of("health/service/web", "catalog/services", "health/state/any", "catalog/node/127.0.0.1")) {
            for (String write : List.of("register {'Name':'web','Check':{'TTL':'9s'}}", "deregister/web")) {
                long index = agent.index(path);
                var waiting = agent.sendAsync("GET " + path + "?index=" + index);
                agent.awaitWaiting(1);
                agent.put("agent/service/" + write);
                assertThat(ConsulApiFixture.index(waiting.join())).isGreaterThan(index);
                assertThat(waiting.join().body().contains("web")).isEqualTo(write.startsWith("register"));
                agent.awaitWaiting(0);
            }
        }
    }

    @Test
    void heartbeatsAndUnrelatedChangesDoNotWakeBlockingQueries() {
        agent.register("'Name':'web','Check':{'TTL':'9s','Status':'passing'}");
        agent.register("'Name':'db','Check':{'TTL':'9s'}");
        long index = agent.index("health/service/web");
        long namesIndex = agent.index("catalog/services");
        agent.put("agent/check/pass/service:web?note=later");
        agent.put("agent/check/pass/service:db");

        assertThat(agent.index("health/service/web?wait=1ms&index=" + index)).isEqualTo(index);
        var all = List.of(
                agent.sendAsync("GET health/service/web?index=" + index),
                agent.sendAsync("GET catalog/services?index=" + namesIndex),
                agent.sendAsync("GET health/service/nobody?index=" + namesIndex));
        agent.awaitWaiting(3);
        agent.node.admission.stop();
        assertThat(all).allSatisfy(each -> assertThat(each.join().statusCode()).isEqualTo(500));
    }

    @Test
    void theListOfServicesIsWokenByAnotherInstance() {
        agent.register("'Name':'db'");
        var waiting = agent.sendAsync("GET catalog/services?index=" + agent.index("catalog/services"));
        agent.awaitWaiting(1);
        agent.register("'Name':'db','ID':'second'");
        assertThat(waiting.join().statusCode()).isEqualTo(200);
    }

    @Test
    void aQueryWithAHashWaitsForAnotherDefinition() throws Exception {
        agent.register("'Name':'web','Check':{'TTL':'9s'}");
        String path = "agent/service/web?hash="
                + agent.get("agent/service/web").get("ContentHash").asText();
        var waiting = agent.sendAsync("GET " + path);
        agent.awaitWaiting(1);
        agent.put("agent/check/pass/service:web");
        assertThat(path)
                .endsWith(agent.get(path + "&wait=1ms").get("ContentHash").asText());

        agent.register("'Name':'web','Port':81");
        assertThat(waiting.join().body())
                .contains(
                        ":81",
                        waiting.join()
                                .headers()
                                .firstValue("X-Consul-ContentHash")
                                .orElseThrow());
        agent.awaitWaiting(0);
    }

    @Test
    void catchesUpOrRespondsImmediatelyIfTheIndexIsAhead() {
        assertThat(agent.index("health/service/web?index=18446744073709551615")).isEqualTo(1);
        agent.node.beforeBarrier = () -> agent.add(ConsulApiFixture.nonConsulInstance("web", "p1"));
        assertThat(agent.index("health/service/web?stale&wait=1ms&index=2")).isEqualTo(2);
    }

    @Test
    void blockingQueriesWaitForMemoryAndShareOneResponse() {
        for (int i = 0; i < 150; i++) {
            agent.add(ConsulApiFixture.nonConsulInstance("web", "p" + i));
        }
        long index = agent.index("health/service/web");
        var all = Stream.generate(() -> agent.sendAsync("GET health/service/web?index=" + index))
                .limit(ConsulApiFixture.MAX_WAITING)
                .toList();
        agent.awaitWaiting(ConsulApiFixture.MAX_WAITING);
        ResponseMemoryPool budget = agent.node.responseMemory;
        MemoryReservation buffers = ResponseMemoryFixtures.fillStreams(budget);
        long before = budget.usedBytes();

        agent.add(ConsulApiFixture.nonConsulInstance("web", "last"));

        await().untilAsserted(() -> assertThat(budget.waiting()).isEqualTo(ConsulApiFixture.MAX_WAITING));
        long held = budget.usedBytes() - before;
        buffers.close();
        assertThat(all).allSatisfy(each -> assertThat(each.join().body()).contains("\"last\""));
        assertThat(held).isLessThan(2L * all.get(0).join().body().length());
    }

    @Test
    void limitsBlockingQueriesAndReleasesSlotsOnDisconnect() throws Exception {
        List<Socket> callers = new ArrayList<>();
        while (callers.size() < ConsulApiFixture.MAX_WAITING) {
            Socket caller = new Socket(InetAddress.getLoopbackAddress(), agent.http.port());
            caller.getOutputStream().write("GET /v1/catalog/nodes?index=1 HTTP/1.1\r\nHost: h\r\n\r\n".getBytes(UTF_8));
            callers.add(caller);
        }
        agent.awaitWaiting(ConsulApiFixture.MAX_WAITING);
        assertThat(agent.send("GET catalog/nodes?index=1")).startsWith("429").endsWith(" 20");
        for (Socket caller : callers) {
            caller.close();
        }
        agent.awaitWaiting(0);
    }

    @Test
    void withoutAQuorumServesOnlyStaleReadsAndSpringsHealthIndicator() {
        assertThat(headers("health/service/a?cached")).isEqualTo("leader 0 true MISS");
        assertThat(headers("health/service/a?consistent=0")).isEqualTo("consistent 0 true");
        agent.node.barrier = failedFuture(new NoQuorumException("alone"));

        assertThat(headers("health/service/a?stale=")).isEqualTo("stale 250 true");
        assertThat(headers("catalog/services")).isEqualTo("stale 250 true");
        assertThat(agent.send("GET status/leader")).startsWith("200");
        assertThat(Stream.of("GET health/service/a", "GET catalog/services?consistent", "PUT agent/check/pass/a")
                        .map(agent::send))
                .containsOnly("500 No cluster leader");
    }

    private String headers(String path) {
        var headers = agent.sendAsync("GET " + path).join().headers();
        return Stream.of("Consul-Effective-Consistency", "Consul-LastContact", "Consul-KnownLeader", "Cache")
                .flatMap(name -> headers.firstValue("X-" + name).stream())
                .collect(Collectors.joining(" "));
    }
}
