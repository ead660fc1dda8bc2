package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetOverride;
import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.Right;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The door of a closed registry. */
class ConsulRightsTest {
    /** The right, and a good request, of every operation. */
    private static final String TABLE = """
            REGISTER  PUT agent/service/register {'Name':'a'}
            REGISTER  PUT agent/check/register {'Name':'a','ServiceID':'a','TTL':'9s'}
            REGISTER  PUT agent/check/pass/a
            REGISTER  PUT agent/check/warn/a
            REGISTER  PUT agent/check/fail/a
            REGISTER  PUT agent/check/update/a {'Status':'passing'}
            REGISTER  PUT agent/check/deregister/a
            REGISTER  PUT agent/service/maintenance/a?enable=true
            REGISTER  PUT agent/maintenance?enable=true
            REGISTER  PUT agent/service/deregister/a
            REGISTER  PUT catalog/register {'Node':'n','Address':'h','Service':{'Service':'a'}}
            REGISTER  PUT catalog/deregister {'Node':'n'}
            ANY_GRANT GET agent/services
            ANY_GRANT GET agent/checks
            ANY_GRANT GET agent/service/a
            ANY_GRANT GET agent/health/service/id/a
            ANY_GRANT GET agent/health/service/name/a
            ANY_GRANT GET agent/self
            ANY_GRANT GET agent/members
            PUBLIC    GET status/leader
            ANY_GRANT GET status/peers
            ANY_GRANT GET catalog/datacenters
            NOTHING   GET catalog/services
            DISCOVER  GET catalog/service/a
            DISCOVER  GET catalog/nodes
            DISCOVER  GET catalog/node/a
            DISCOVER  GET health/service/a
            DISCOVER  GET health/checks/a
            DISCOVER  GET health/node/a
            DISCOVER  GET health/state/any
            ANY_GRANT GET kv/a
            """;

    private final Agent agent = new Agent();

    ConsulRightsTest() throws Exception {
        agent.register("'Name':'secret'");
        agent.node.operate(
                Gates.grant("web", Gates.rule(Verb.REGISTER, "web")),
                Gates.grant("some", Gates.rule(Verb.DISCOVER, "SECRET")),
                Gates.grant("all", Gates.rule(Verb.DISCOVER, "*")),
                new SetClosed(true));
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void eachOperationServesWhoHasItsRightAndNobodyElse() {
        agent.node.operate(Right.grants().toArray(Command[]::new));
        assertThat(((ConsulRoutes) agent.door.routes()).operations())
                .hasSameSizeAs(TABLE.lines().toList())
                .allSatisfy(operation -> assertThat(TABLE).contains(operation.method() + " " + operation.path()));
        TABLE.lines()
                .map(line -> line.split(" +", 2))
                .forEach(row -> Right.valueOf(row[0]).verdicts().forEach((token, verdict) -> {
                    boolean asOwner = row[1].contains("health/checks") && verdict == Right.Verdict.DENIED;
                    assertThat(agent.ask(row[1], "X-Consul-Token", token))
                            .as("%s by %s", row[1], token)
                            .matches(
                                    verdict == Right.Verdict.LET_IN || asOwner
                                            ? "(200|404) .*"
                                            : "403 Permission denied.*");
                }));
    }

    @Test
    void theRightToRegisterIsEnoughForAWholeLife() {
        String[] web = showing("web");
        agent.register("'Name':'web','Check':{'TTL':'9s'}", web);
        agent.put("agent/check/pass/service:web?token=" + Gates.token("web"));
        agent.put("agent/service/maintenance/web?enable=true&token=", "Authorization", "Bearer " + Gates.token("web"));
        assertThat(agent.ask("GET health/checks/web", web)).contains("Service Maintenance Mode");
        assertThat(agent.ask("GET catalog/services?index=1", web)).isEqualTo("200 {'consul':[]}");

        agent.node.operate(new SetOverride(OverrideScope.of(agent.spec("web").key()), Status.DRAINING, "", "", 0));
        agent.put("agent/service/maintenance/web?enable=false", web);
        assertThat(agent.instances("web").get(0).status())
                .as("the operator's word stays")
                .isEqualTo(EffectiveStatus.DRAINING);
        agent.put("agent/service/deregister/web", web);
    }

    @Test
    void nobodySeesOrChangesWhatHeHasNoRightTo() {
        for (String path : List.of(
                "catalog/services",
                "health/service/SECRET",
                "health/state/any",
                "catalog/node/127.0.0.1",
                "health/node/127.0.0.1",
                "agent/services",
                "agent/checks")) {
            assertThat(agent.ask("GET " + path, showing("all"))).contains("secret");
            assertThat(agent.ask("GET " + path, showing("some")))
                    .startsWith("200")
                    .doesNotContain("secret");
        }
        for (String line : List.of(
                "PUT agent/maintenance?enable=true",
                "PUT catalog/deregister {'Node':'127.0.0.1'}",
                "GET health/checks/secret")) {
            assertThat(agent.ask(line, showing("web"))).startsWith("403");
        }
        assertThat(agent.ask("PUT agent/service/deregister/secret", showing("web")))
                .startsWith("404");
        agent.register("'Name':'web','ID':'secret'", showing("web"));
        agent.put("agent/service/deregister/secret", showing("web"));
        assertThat(agent.instances("secret")).hasSize(1);
        assertThat(agent.ask("GET status/leader")).isEqualTo("200 '127.0.0.1:" + agent.http.port() + "'");
    }

    @Test
    void aTokenThatIsRevokedDuringAWaitGetsNoAnswer() {
        var waiting = agent.begin("GET health/service/secret?index=2", showing("all"));
        agent.awaitWaiting(1);
        agent.node.operate(new RevokeGrant("token:all"));
        agent.add(Agent.foreign("secret", "p1"));
        assertThat(waiting.join().statusCode()).isEqualTo(403);
    }

    private static String[] showing(String name) {
        return new String[] {"X-Consul-Token", Gates.token(name)};
    }
}
