package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests Consul's sessions and key locks with {@code kv.enabled}. The expected responses were compared with Consul 1.7.3. */
class ConsulSessionsTest {
    private final ConsulApiFixture agent = new ConsulApiFixture(Optional.empty(), true);

    ConsulSessionsTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void aSessionShowsTheFieldsThatItWasCreatedWith() throws Exception {
        String plain = create("");
        String patroni = create("{'name':'pg','ttl':'15.0s','behavior':'delete','checks':[],'lockdelay':'0.001s'}");
        assertThat(agent.send("GET session/info/" + plain))
                .contains(
                        "'Name':'','Node':'127.0.0.1','LockDelay':15000000000,'Behavior':'release','TTL':'','NodeChecks':['serfHealth'],'ServiceChecks':null");
        assertThat(agent.send("PUT session/renew/" + patroni))
                .contains(
                        "'Name':'pg','Node':'127.0.0.1','LockDelay':1000000,'Behavior':'delete','TTL':'15.0s','NodeChecks':[]");
        assertThat(agent.send("PUT session/renew/" + plain)).startsWith("200 ");
        assertThat(agent.findValues("ID", "session/node/127.0.0.1")).containsExactly(plain, patroni);
        assertThat(agent.send("GET session/node/other")).isEqualTo("200 []");

        var waiting = agent.sendAsync("GET session/list?index=" + agent.index("session/list"));
        assertThat(agent.send("PUT session/destroy/" + plain)).isEqualTo("200 true");
        assertThat(waiting.join().body()).contains(patroni).doesNotContain(plain);
        assertThat(agent.send("PUT session/destroy/" + plain)).isEqualTo("200 true");
        assertThat(agent.send("PUT session/renew/" + plain)).isEqualTo("404 Session id '" + plain + "' not found");
        assertThat(agent.send("PUT kv/a?acquire=" + plain)).isEqualTo("500 invalid session '" + plain + "'");
    }

    @Test
    void nullNodeChecksDisableTheDefaultCheck() throws Exception {
        assertThat(agent.send("GET session/info/" + create("{'NodeChecks':null}")))
                .contains("'NodeChecks':[]");
    }

    @Test
    void anInvalidSessionIsNotCreated() {
        agent.register("'Name':'web','Check':{'TTL':'9s'}");
        agent.put("catalog/register {'Node':'external','Address':'h'}");
        Map.of(
                        "{'TTL':'9s'}",
                        "500 Invalid Session TTL '9000000000'",
                        "{'TTL':'25h'}",
                        "500 Invalid Session TTL",
                        "{'Behavior':'keep'}",
                        "500 Invalid Behavior setting",
                        "{'Node':'unknown'}",
                        "500 Missing node registration",
                        "{'Node':'external'}",
                        "500 Missing check 'serfHealth' registration",
                        "{'Checks':['unknown']}",
                        "500 Missing check 'unknown' registration",
                        "{'ServiceChecks':[{'ID':'service:web'}]}",
                        "500 Check 'service:web' is in critical state",
                        "{'LockDelay':-1}",
                        "400 Invalid LockDelay",
                        "{'TLL':'10s'}",
                        "400 The field 'TLL'",
                        "{'Name':'" + "n".repeat(2_048) + "'}",
                        "400 Invalid session")
                .forEach((body, error) ->
                        assertThat(agent.send("PUT session/create " + body)).startsWith(error));
        assertThat(agent.send("GET session/list")).isEqualTo("200 []");
    }

    @Test
    void aLockPassesOnAfterTwiceTheTtlAndTheLockDelay() throws Exception {
        String holder = create("{'TTL':'100s','LockDelay':20}");
        String other = create("");
        assertThat(agent.send("PUT kv/lock?acquire=" + holder)).isEqualTo("200 true");
        agent.advanceAndExpire(Duration.ofSeconds(150));
        assertThat(agent.send("PUT session/renew/" + holder)).startsWith("200 ");
        agent.advanceAndExpire(Duration.ofSeconds(199));
        assertThat(agent.findValues("Session", "kv/lock")).containsExactly(holder);
        assertThat(agent.send("PUT kv/lock?acquire=" + other)).isEqualTo("200 false");
        assertThat(agent.send("PUT kv/lock?release=" + other)).isEqualTo("200 false");

        agent.advanceAndExpire(Duration.ofSeconds(2));
        assertThat(agent.findValues("Session", "kv/lock")).isEmpty();
        String lock = "PUT txn [{'KV':{'Verb':'get','Key':'lock'}},{'KV':{'Verb':'lock','Key':'lock','Session':'"
                + other + "'}}]";
        agent.advanceAndExpire(Duration.ofSeconds(19));
        assertThat(agent.send(lock)).startsWith("409 ").contains("'OpIndex':1", "due to lock delay");
        agent.advanceAndExpire(Duration.ofSeconds(1));
        assertThat(agent.send(lock)).startsWith("200 ").contains("'LockIndex':2", other);
        assertThat(agent.send("PUT kv/lock?release=" + other)).isEqualTo("200 true");
    }

    @Test
    void aSessionEndsWhenOneOfItsChecksFailsOrIsRemoved() throws Exception {
        agent.register("'Name':'web','Check':{'TTL':'9s','Status':'passing'}");
        agent.put("agent/check/register {'Name':'disk','TTL':'9s','Status':'passing'}");
        String ofService = create("{'Checks':['service:web'],'Behavior':'delete'}");
        String ofNode = create("{'NodeChecks':['disk']}");
        String plain = create("");
        assertThat(agent.send("PUT kv/lock?acquire=" + ofService)).isEqualTo("200 true");

        agent.put("agent/check/warn/disk");
        agent.put("agent/check/fail/service:web");
        awaitSessions(ofNode, plain);
        assertThat(agent.send("GET kv/lock")).isEqualTo("404 ");

        agent.put("agent/service/deregister/web");
        agent.put("agent/check/deregister/disk");
        awaitSessions(plain);
    }

    @Test
    void aSessionEndsWithItsNode() throws Exception {
        agent.put("catalog/register {'Node':'external','Address':'h'}");
        agent.put("agent/heartbeat {'TTL':'10s'}", "X-Registry-Node", "failing");
        agent.put("agent/heartbeat {'TTL':'1h'}", "X-Registry-Node", "leaving");
        String external = create("{'Node':'external','Checks':[]}");
        String own = create("");
        String failing = create("{'Node':'failing'}");
        create("{'Node':'leaving'}");

        agent.put("agent/leave", "X-Registry-Node", "leaving");
        awaitSessions(external, own, failing);
        agent.advanceAndExpire(Duration.ofMinutes(2));
        awaitSessions(external, own);
        agent.put("catalog/deregister {'Node':'external'}");
        agent.put("catalog/deregister {'Node':'127.0.0.1'}");
        assertThat(agent.send("GET session/list")).isEqualTo("200 []");
    }

    @Test
    void aSessionWhoseCheckIsRemovedWhileItIsCreatedDoesNotRemain() {
        agent.register("'Name':'web','Check':{'TTL':'9s','Status':'passing'}");
        AtomicBoolean raced = new AtomicBoolean();
        agent.node.onAdmission = kind -> {
            if (kind == ApiRequestKind.LOCK && !raced.getAndSet(true)) {
                agent.node.applyAsOperator(
                        new DeregisterInstance(agent.spec("web").key(), 0));
            }
        };
        assertThat(agent.send("PUT session/create {'Checks':['service:web']}")).startsWith("500 Missing check");
        assertThat(agent.send("GET session/list")).isEqualTo("200 []");
    }

    @Test
    void aCallerUsesOnlyTheSessionsOfItsNodes() throws Exception {
        String foreign = create("");
        agent.node.applyAsOperator(
                AuthFixtures.grant(
                        "db",
                        new AccessRule(List.of(AccessVerb.LOCK), "default", "consul/db"),
                        new AccessRule(List.of(AccessVerb.KV_WRITE, AccessVerb.REGISTER), "default", "*")),
                new SetClosed(true));
        String[] db = {"X-Consul-Token", AuthFixtures.token("db"), "X-Registry-Node", "db"};
        String own = create("", db);
        assertThat(agent.send("PUT session/renew/" + own, db)).startsWith("200 ");
        assertThat(agent.get("session/list", db).findValuesAsText("ID")).containsExactly(own);
        assertThat(agent.send("GET session/info/" + foreign, db)).isEqualTo("200 []");
        for (String request : List.of(
                "session/renew/" + foreign,
                "session/destroy/" + foreign,
                "kv/a?acquire=" + foreign,
                "session/create {'Node':'127.0.0.1'}")) {
            assertThat(agent.send("PUT " + request, db)).as(request).startsWith("403 Permission denied");
        }
        assertThat(agent.send("PUT catalog/deregister {'Node':'127.0.0.1'}", db))
                .startsWith("404");
        assertThat(agent.node.log.views().current().image().locks().sessions()).hasSize(2);
    }

    private String create(String body, String... headers) throws IOException {
        String response = agent.send("PUT session/create " + body, headers);
        assertThat(response).startsWith("200 ");
        return ConsulApiFixture.json(response.substring(4)).path("ID").asText();
    }

    private void awaitSessions(String... ids) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(agent.findValues("ID", "session/list")).containsExactly(ids));
    }
}
