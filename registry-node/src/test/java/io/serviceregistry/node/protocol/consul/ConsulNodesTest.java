package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Verifies that the services of a Consul node share its fields and health, which only a caller with the permission for the node can set. */
class ConsulNodesTest {
    private static final String[] OWNER = {"X-Consul-Token", AuthFixtures.token("owner")};
    private static final String[] ALPHA = {"X-Consul-Token", AuthFixtures.token("alpha")};

    private static final String[] H1 = {"X-Registry-Node", "h1"};
    private static final String HEARTBEAT =
            "agent/heartbeat {'Address':'10.0.0.1','NodeMeta':{'rack':'r1'},'TTL':'10s'}";

    @AutoClose
    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulNodesTest() throws Exception {}

    @Test
    void theServicesOfANodeFollowItsAddress() throws Exception {
        agent.put(register("10.0.0.1", "'Service':'db'},'Check':{'CheckID':'c','ServiceID':'db','Status':'warning'"));
        agent.put(register("10.0.0.1", "'Service':'box','Address':'172.17.0.5'"));
        agent.put(register("10.0.0.7", "'Service':'cache'},'NodeMeta':{'rack':'r1'"));
        agent.put(register("10.0.0.9", "'Service':'late'},'SkipNodeUpdate':true,'NodeMeta':{"));

        for (String service : new String[] {"db", "box", "cache", "late"}) {
            assertThat(agent.findValues("Address", "catalog/service/" + service + "?node-meta=rack:r1"))
                    .containsExactly("10.0.0.7");
        }
        assertThat(agent.spec("db").endpoints().get(0).uri()).isEqualTo("http://10.0.0.7:80");
        assertThat(agent.spec("box").endpoints().get(0).uri()).isEqualTo("http://172.17.0.5:80");
        assertThat(agent.findValues("Status", "health/checks/db")).containsExactly("warning");
    }

    @Test
    void aCallerWithoutTheNodePermissionCannotChangeOrBlockTheNode() throws Exception {
        agent.node.applyAsOperator(
                AuthFixtures.grant(
                        "owner",
                        AuthFixtures.rule(AccessVerb.REGISTER, "db"),
                        AuthFixtures.rule(AccessVerb.REGISTER, "h1"),
                        AuthFixtures.rule(AccessVerb.DISCOVER, "*")),
                AuthFixtures.grant("alpha", AuthFixtures.rule(AccessVerb.REGISTER, "alpha-*")),
                new SetClosed(true));
        agent.put(register("10.6.6.6", "'Service':'alpha-first'"), ALPHA); // registers before the node's owner does
        agent.put("/_node/h1/v1/agent/maintenance?enable=true", ALPHA);
        agent.put(register("10.0.0.1", "'Service':'db'"), OWNER);

        assertThat(agent.send("PUT " + register("10.6.6.7", "'Service':'alpha-x'"), ALPHA))
                .startsWith("403");
        agent.put("/_node/h1/v1/agent/service/register {'Name':'alpha-y','ID':'db'}", ALPHA);

        assertThat(agent.get("catalog/nodes?filter=Node==h1", OWNER).findValuesAsText("Address"))
                .containsExactly("10.0.0.1");
        assertThat(agent.get("catalog/node/h1", OWNER).at("/Node/Address").asText())
                .isEqualTo("10.0.0.1");
        assertThat(agent.get("catalog/node/h1", OWNER)
                        .at("/Services/db/Service")
                        .asText())
                .isEqualTo("db");
        assertThat(agent.get("health/node/h1?filter=ServiceID==%22%22", OWNER).findValuesAsText("CheckID"))
                .containsExactly("serfHealth");
        assertThat(ConsulOriginFields.of(agent.spec("alpha-y")).orElseThrow().guest())
                .isTrue();

        agent.put(register("10.0.0.2", "'Service':'db'"), OWNER);
        agent.put("/_node/h1/v1/agent/service/register {'Name':'alpha-z','Check':{'TTL':'1h'}}", ALPHA);
        for (String path : List.of("service/deregister/alpha-z", "check/deregister/service:alpha-z")) {
            assertThat(agent.send("PUT /_node/h1/v1/agent/" + path, OWNER)).startsWith("403");
        }
        agent.put("catalog/deregister {'Node':'h1'}", OWNER);
        assertThat(agent.instances("db")).isEmpty();
    }

    @Test
    void aNodeKeepsItsFieldsAndChecksWithoutServices() throws Exception {
        String id = "40e4a748-2192-161a-0510-9bf59fe950b5";
        agent.put("catalog/register {'Node':'h1','ID':'" + id
                + "','Address':'10.0.0.1','TaggedAddresses':{'wan':'192.0.2.1'},"
                + "'Check':{'Name':'ping','Status':'critical','Definition':{'TCP':'h:22'}}}");
        assertThat(agent.send("GET catalog/node-services/h1")).contains(id, "'wan':'192.0.2.1'", "'Services':[]");
        assertThat(agent.findValues("TCP", "health/node/h1")).containsExactly("h:22");

        agent.put("catalog/register {'Node':'h1','SkipNodeUpdate':true,'Service':{'Service':'db'}}");
        assertThat(agent.send("GET health/service/db"))
                .contains(id, "192.0.2.1", "ping")
                .doesNotContain("serfHealth");
        assertThat(agent.findValues("CheckID", "health/state/critical")).containsExactly("ping");
        assertThat(status("db")).isEqualTo(EffectiveStatus.DOWN);

        agent.put("catalog/deregister {'Node':'h1','CheckID':'ping'}");
        assertThat(status("db")).isEqualTo(EffectiveStatus.UP);
        agent.put("catalog/deregister {'Node':'h1','ServiceID':'db'}");
        assertThat(agent.findValues("Node", "catalog/nodes")).contains("h1");
    }

    @Test
    void theSecretsOfACatalogCheckAreNeitherStoredNorShownFromOlderData() throws Exception {
        agent.put(register(
                "10.0.0.1",
                "'Service':'db'},'Check':{'CheckID':'c','ServiceID':'db','Definition':{'Header':{'Key':['s3cret']}}"));
        InstanceSpec stored = agent.spec("db");
        assertThat(stored.origin().document()).contains("(hidden)").doesNotContain("s3cret");

        String older = stored.origin().document().replace("(hidden)", "s3cret");
        agent.add(stored.toBuilder().origin(new ProtocolSpecificData(ConsulOriginFields.PROTOCOL, older)));

        assertThat(agent.spec("db").origin().document()).contains("s3cret");
        assertThat(agent.send("GET health/checks/db")).contains("'Key':['(hidden)']");
    }

    @Test
    void aNodeWithALiveAgentRejectsTheHeartbeatOfAnotherAgent() throws Exception {
        String heartbeat =
                "agent/heartbeat {'TTL':'1h','Address':'10.0.0.%1$d','ID':'00000000-0000-0000-0000-00000000000%1$d'}";
        agent.put(HEARTBEAT, H1); // an agent without an id, as before its upgrade
        agent.put(heartbeat.formatted(2), H1);
        agent.register("'Name':'web'", H1);

        assertThat(agent.send("PUT " + heartbeat.formatted(3), H1)).asString().contains("409", "10.0.0.2");
        assertThat(agent.findValues("Address", "catalog/service/web")).containsExactly("10.0.0.2");

        agent.put("agent/leave", H1);
        agent.put(heartbeat.formatted(3), H1);
    }

    @Test
    void aCatalogRegistrationLeavesTheNodeToItsAgent() throws Exception {
        String heartbeat = "agent/heartbeat {'TTL':'1h','ID':'00000000-0000-0000-0000-00000000000%d'}";
        agent.put(heartbeat.formatted(1), H1);

        for (String id : List.of("00000000-0000-0000-0000-000000000002", "")) {
            agent.put("catalog/register {'Node':'h1','Address':'10.0.0.1','ID':'" + id + "'}");

            assertThat(agent.send("PUT " + heartbeat.formatted(2), H1)).startsWith("409");
            agent.put(heartbeat.formatted(1), H1);
        }
    }

    @Test
    void theServicesOfAFailedAgentAreDownUntilItsNextHeartbeat() throws Exception {
        agent.register("'Name':'before'", H1);
        agent.put(HEARTBEAT, H1);
        agent.register("'Name':'web'", H1);
        assertThat(agent.spec("before").endpoints())
                .isEqualTo(agent.spec("web").endpoints())
                .asString()
                .contains("10.0.0.1");
        long index = agent.index("health/state/any");
        agent.put(HEARTBEAT, H1);
        agent.put("agent/heartbeat {'TTL':'10s'}", H1);
        assertThat(agent.index("health/state/any"))
                .as("a heartbeat changes nothing")
                .isEqualTo(index);

        var waiting = agent.sendAsync("GET health/service/web?passing&index=" + agent.index("health/service/web"));
        agent.awaitWaiting(1);
        agent.advanceAndExpire(Duration.ofMinutes(1));
        assertThat(waiting.join().body()).isEqualTo("[]");
        assertThat(status("web")).isEqualTo(EffectiveStatus.DOWN);
        assertThat(agent.api.catalogs().findCurrent().orElseThrow().checkStatuses("h1"))
                .isEqualTo(Map.of("serfHealth", CheckStatus.CRITICAL));
        assertThat(agent.findValues("Status", "agent/members")).endsWith("4");

        agent.put("agent/check/register {'Name':'disk','TTL':'1h','Status':'passing'}", H1);
        assertThat(status("web")).as("only a heartbeat revives the node").isEqualTo(EffectiveStatus.DOWN);
        agent.put(HEARTBEAT, H1);
        assertThat(agent.findValues("CheckID", "health/service/web?passing&node-meta=rack:r1"))
                .containsExactly("disk", "serfHealth");
        assertThat(status("web")).isEqualTo(EffectiveStatus.UP);

        agent.put("agent/leave", H1);
        assertThat(agent.send("GET catalog/node/h1")).isEqualTo("200 null");
    }

    @Test
    void removingAFailedNodeRemovesItsServices() {
        agent.put(HEARTBEAT, H1);
        agent.register("'Name':'web'", H1);
        agent.advanceAndExpire(Duration.ofMinutes(1));
        eventually(() -> assertThat(status("web")).isEqualTo(EffectiveStatus.DOWN));

        InstanceSpec record = agent.node
                .log
                .views()
                .current()
                .instances("_consul.default")
                .findAny()
                .orElseThrow()
                .instance()
                .spec();
        assertThat(record.removeAfterMillis()).isEqualTo(Duration.ofDays(7).toMillis());
        agent.node.applyAsOperator(new DeregisterInstance(record.key(), 0));
        eventually(() -> assertThat(agent.instances("web")).isEmpty());
    }

    @Test
    void aNodeCheckAppliesToEveryServiceEvenAtTheLimitOfChecks() throws Exception {
        String check = "{'TTL':'1h','Status':'passing'}";
        agent.register("'Name':'full','Checks':[" + String.join(",", Collections.nCopies(16, check)) + ']');
        agent.register("'Name':'web'");
        agent.put("agent/check/register {'Name':'disk','TTL':'1h','DeregisterCriticalServiceAfter':'1m'}");
        assertThat(List.of(status("web"), status("full"))).containsOnly(EffectiveStatus.DOWN);

        agent.put("agent/check/warn/disk");
        assertThat(List.of(status("web"), status("full"))).containsExactly(EffectiveStatus.WARN, EffectiveStatus.UP);
        agent.put("agent/check/warn/disk?note=later");
        assertThat(agent.get("agent/checks").at("/disk/Output").asText()).isEqualTo("later");

        agent.put("agent/check/deregister/disk");
        assertThat(status("web")).isEqualTo(EffectiveStatus.UP);
        assertThat(agent.node.log.views().current().instances("_consul.default"))
                .as("nothing is left to store")
                .isEmpty();
    }

    @Test
    void aNodeCheckThatAnotherProtocolRemovesIsRestored() {
        agent.register("'Name':'web'");
        agent.put("agent/check/register {'Name':'disk','TTL':'1h'}");
        agent.node.applyAsOperator(new UpdateInstance(agent.spec("web").key(), 0, 0, null, null, List.of(), 0));
        eventually(() -> assertThat(status("web")).isEqualTo(EffectiveStatus.DOWN));
    }

    @Test
    void anEmptyNodeCanBeInMaintenance() throws Exception {
        agent.put("agent/maintenance?enable=true&reason=kernel");
        assertThat(agent.get("agent/checks").at("/_node_maintenance/Notes").asText())
                .isEqualTo("kernel");
        agent.register("'Name':'web'");
        assertThat(status("web")).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        agent.put("agent/maintenance?enable=false");
        assertThat(status("web")).isEqualTo(EffectiveStatus.UP);
        assertThat(agent.get("agent/checks")).isEmpty();
    }

    @Test
    void theMaintenanceOfANodeChangesWhileItsServicesDo() {
        List<String> services = IntStream.range(10, 30).mapToObj(i -> "s" + i).toList();
        services.forEach(name -> agent.register("'Name':'" + name + "'"));
        AtomicInteger changes = new AtomicInteger();
        agent.node.onAdmission = request -> {
            int number = changes.incrementAndGet();
            InstanceSpec other = agent.spec(services.get(number * 7 % services.size()));
            agent.node.applyAsOperator(new UpdateInstance(other.key(), 0, 0, null, null, null, number));
        };

        agent.put("agent/maintenance?enable=true");
        assertThat(services).extracting(this::status).containsOnly(EffectiveStatus.OUT_OF_SERVICE);
        agent.put("agent/maintenance?enable=false");
        assertThat(services).extracting(this::status).containsOnly(EffectiveStatus.UP);
    }

    @Test
    void theMaintenanceOfANodeWithoutAnAgentEndsWithItsLastService() throws Exception {
        agent.register("'Name':'old'");
        agent.register("'Name':'last'");
        agent.put("agent/check/register {'Name':'disk','TTL':'1h','Status':'passing'}");
        agent.put("agent/maintenance?enable=true");
        agent.put("agent/service/deregister/old");
        agent.register("'Name':'old'");
        assertThat(status("old")).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);

        agent.put("agent/service/deregister/old");
        agent.put("agent/service/deregister/last");
        agent.register("'Name':'new'");

        assertThat(status("new")).isEqualTo(EffectiveStatus.UP);
        assertThat(agent.findValues("CheckID", "agent/checks")).containsExactly("disk");
    }

    @Test
    void theMaintenanceOfANodeEndsIfItsLastServiceIsRemovedOrNoneRegisters() {
        agent.register("'Name':'old'");
        agent.put("agent/maintenance?enable=true");
        agent.put("agent/maintenance?enable=true", H1);
        agent.advanceAndExpire(Duration.ofMinutes(9));
        eventually(() ->
                assertThat(agent.findValues("Node", "health/state/critical")).contains("127.0.0.1", "h1"));
        agent.node.applyAsOperator(new DeregisterInstance(agent.spec("old").key(), 0));
        eventually(() ->
                assertThat(agent.findValues("Node", "health/state/critical")).containsExactly("h1"));

        agent.advanceAndExpire(Duration.ofMinutes(2));

        eventually(() -> assertThat(agent.node.log.views().current().instances("_consul.default"))
                .isEmpty());
    }

    @Test
    void theMaintenanceOfANodeWithAnAgentOutlastsItsServices() {
        agent.put(HEARTBEAT, H1);
        agent.register("'Name':'web'", H1);
        agent.put("agent/maintenance?enable=true", H1);
        agent.put("agent/service/deregister/web", H1);
        agent.register("'Name':'web'", H1);

        assertThat(status("web")).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
    }

    @Test
    void thePermissionForANodeEndsTheMaintenanceThatAnyServiceHasFromIt() {
        agent.put(HEARTBEAT, H1);
        agent.register("'Name':'web'", H1);
        agent.put("agent/maintenance?enable=true", H1);
        enforceAccessControl();
        agent.put("/_node/h1/v1/agent/service/register {'Name':'alpha-x'}", ALPHA);
        assertThat(agent.send("PUT /_node/h1/v1/agent/maintenance?enable=false", ALPHA))
                .startsWith("403");

        agent.put("/_node/h1/v1/agent/maintenance?enable=false", OWNER);

        assertThat(List.of(status("web"), status("alpha-x"))).containsOnly(EffectiveStatus.UP);
    }

    @Test
    void aRegistrationCanEndOnlyTheServicesOwnMaintenance() {
        String again = "agent/service/register?end-maintenance {'Name':'web'}";
        agent.register("'Name':'web'");
        agent.put("agent/service/maintenance/web?enable=true");
        agent.put("agent/maintenance?enable=true");
        agent.put(again);
        assertThat(status("web")).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        agent.put("agent/maintenance?enable=false");
        assertThat(status("web")).isEqualTo(EffectiveStatus.UP);

        agent.node.applyAsOperator(
                new UpdateInstance(agent.spec("web").key(), 0, 0, DeclaredInstanceStatus.DRAINING, null, null, 0));
        agent.put(again);
        assertThat(status("web")).as("a status from another API").isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
    }

    @Test
    void onlyThePermissionForANodeControlsItsHealthWhichGuestsShare() {
        enforceAccessControl();
        agent.put("/_node/h1/v1/" + HEARTBEAT, OWNER);
        agent.put("/_node/h1/v1/agent/check/register {'Name':'disk','TTL':'1h','Status':'passing'}", OWNER);
        agent.put("/_node/h1/v1/agent/service/register {'Name':'alpha-x'}", ALPHA);
        for (String line : List.of(
                HEARTBEAT,
                "agent/leave",
                "agent/check/register {'Name':'c','TTL':'1h'}",
                "catalog/register {'Node':'h1','Address':'10.0.0.1'}",
                "catalog/register {'Node':'h1','Check':{'Name':'c'}}",
                "catalog/deregister {'Node':'h1'}")) {
            assertThat(agent.send("PUT /_node/h1/v1/" + line, ALPHA)).as(line).startsWith("403");
        }
        assertThat(agent.send("PUT /_node/h1/v1/agent/check/fail/disk", ALPHA)).startsWith("404");
        assertThat(status("alpha-x")).isEqualTo(EffectiveStatus.UP);

        agent.put("/_node/h1/v1/agent/heartbeat {'Address':'10.0.0.2','TTL':'10s'}", OWNER);
        agent.put("/_node/h1/v1/agent/maintenance?enable=true", OWNER);
        assertThat(agent.spec("alpha-x").endpoints().get(0).uri()).isEqualTo("http://10.0.0.1:80");
        assertThat(status("alpha-x")).isEqualTo(EffectiveStatus.DOWN);
        agent.put("/_node/h1/v1/agent/leave", OWNER);
        assertThat(agent.instances("alpha-x")).isEmpty();
    }

    @Test
    void thePermissionForANodeEndsTheResultsOfTheServicesThatItsAgentDoesNotMonitor() {
        String check = ",'Checks':[{'TTL':'1h','Status':'passing'},{'TTL':'1h','Status':'passing'}]";
        agent.put(HEARTBEAT, H1);
        agent.register("'Name':'alpha-listed'" + check, H1);
        agent.register("'Name':'alpha-checked'" + check, H1);
        agent.register("'Name':'alpha-plain'", H1);
        agent.register("'Name':'alpha-probed','Check':{'TCP':'h:1','Interval':'1h','Status':'passing'}", H1);
        agent.register("'Name':'elsewhere'");
        enforceAccessControl();
        String monitored = "/_node/h1/v1/agent/monitored {'Services':['alpha-listed','" + "x".repeat(70_000) + "']}";

        assertThat(agent.send("PUT " + monitored, ALPHA)).startsWith("403");
        assertThat(status("alpha-plain")).isEqualTo(EffectiveStatus.UP);
        agent.put(monitored, OWNER);

        assertThat(List.of(status("alpha-checked"), status("alpha-plain"))).containsOnly(EffectiveStatus.DOWN);
        assertThat(List.of(status("alpha-listed"), status("alpha-probed"), status("elsewhere")))
                .containsOnly(EffectiveStatus.UP);
        agent.put("/_node/h1/v1/agent/check/pass/service:alpha-checked:1", ALPHA);
        agent.put("/_node/h1/v1/agent/check/pass/service:alpha-checked:2", ALPHA);
        agent.put("/_node/h1/v1/agent/service/register {'Name':'alpha-plain'}", ALPHA);
        assertThat(List.of(status("alpha-checked"), status("alpha-plain"))).containsOnly(EffectiveStatus.UP);
    }

    private void enforceAccessControl() {
        agent.node.applyAsOperator(
                AuthFixtures.grant("owner", AuthFixtures.rule(AccessVerb.REGISTER, "h1")),
                AuthFixtures.grant("alpha", AuthFixtures.rule(AccessVerb.REGISTER, "alpha-*")),
                new SetClosed(true));
    }

    private EffectiveStatus status(String service) {
        return agent.instances(service).get(0).status();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }

    private static String register(String address, String service) {
        return "catalog/register {'Node':'h1','Address':'" + address + "','Service':{" + service + "}}";
    }
}
