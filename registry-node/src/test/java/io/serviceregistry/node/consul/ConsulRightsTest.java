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

/** Tests the Consul API with access control enforced. */
class ConsulRightsTest {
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
    void eachOperationServesWhoHasItsRightAndNobodyElse() throws Exception {
        agent.node.operate(Right.grants().toArray(Command[]::new));
        assertThat(((ConsulRoutes) agent.door.routes()).operations())
                .hasSameSizeAs(ConsulRights.TABLE.lines().toList())
                .allSatisfy(operation ->
                        assertThat(ConsulRights.TABLE).contains(operation.method() + " " + operation.path()));
        ConsulRights.tryAllCallers(
                (token, method, path, body) -> agent.ask(method + ' ' + path + ' ' + body, "X-Consul-Token", token));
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
                .as("the operator's override remains")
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
    void aStarInANameIsNoWildcard() {
        assertThat(agent.ask("PUT agent/service/register {'Name':'web*'}", showing("web")))
                .startsWith("403");
        assertThat(agent.ask("GET health/service/*", showing("some"))).startsWith("403");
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
