package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RequiredPermission;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Consul API with access control enforced. */
class ConsulAuthorizationTest {
    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulAuthorizationTest() throws Exception {
        agent.register("'Name':'secret','Check':{'TTL':'1h'}");
        agent.node.applyAsOperator(
                AuthFixtures.grant("web", AuthFixtures.rule(AccessVerb.REGISTER, "web")),
                AuthFixtures.grant("some", AuthFixtures.rule(AccessVerb.DISCOVER, "SECRET")),
                AuthFixtures.grant("all", AuthFixtures.rule(AccessVerb.DISCOVER, "*")),
                new SetClosed(true));
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void eachOperationRequiresItsPermission() throws Exception {
        agent.node.applyAsOperator(RequiredPermission.grants().toArray(Command[]::new));
        assertThat(((ConsulRoutes) agent.api.routes()).operations())
                .hasSameSizeAs(ConsulPermissionTable.TABLE.lines().toList())
                .allSatisfy(operation ->
                        assertThat(ConsulPermissionTable.TABLE).contains(operation.method() + " " + operation.path()));
        ConsulPermissionTable.verifyAllOperations(
                false,
                (token, method, path, body) -> agent.send(method + ' ' + path + ' ' + body, "X-Consul-Token", token));
    }

    @Test
    void theRegisterPermissionCoversTheWholeLifecycle() {
        String[] web = tokenHeader("web");
        agent.register("'Name':'web','Check':{'TTL':'9s'}", web);
        agent.put("agent/check/pass/service:web?token=" + AuthFixtures.token("web"));
        agent.put(
                "agent/service/maintenance/web?enable=true&token=",
                "Authorization",
                "Bearer " + AuthFixtures.token("web"));
        assertThat(agent.send("GET health/checks/web", web)).contains("Service Maintenance Mode");
        assertThat(agent.send("GET catalog/services?index=1", web)).isEqualTo("200 {'consul':[]}");

        agent.node.applyAsOperator(
                new SetOverride(OverrideScope.of(agent.spec("web").key()), DeclaredInstanceStatus.DRAINING, "", "", 0));
        agent.put("agent/service/maintenance/web?enable=false", web);
        assertThat(agent.instances("web").get(0).status())
                .as("the operator's override remains")
                .isEqualTo(EffectiveStatus.DRAINING);
        agent.put("agent/service/deregister/web", web);
    }

    @Test
    void callersCannotReadOrChangeUnauthorizedServices() {
        for (String path : List.of(
                "catalog/services",
                "health/service/SECRET",
                "health/state/any",
                "catalog/node/127.0.0.1",
                "health/node/127.0.0.1",
                "agent/services",
                "agent/checks")) {
            assertThat(agent.send("GET " + path, tokenHeader("all"))).contains("secret");
            assertThat(agent.send("GET " + path, tokenHeader("some")))
                    .startsWith("200")
                    .doesNotContain("secret");
        }
        for (String line : List.of(
                "PUT agent/maintenance?enable=true",
                "PUT catalog/deregister {'Node':'127.0.0.1'}",
                "GET health/checks/secret")) {
            assertThat(agent.send(line, tokenHeader("web"))).startsWith("403");
        }
        assertThat(agent.send("PUT agent/service/deregister/secret", tokenHeader("web")))
                .isEqualTo(agent.send("PUT agent/service/deregister/unknown", tokenHeader("web")));
        agent.register("'Name':'web','ID':'secret'", tokenHeader("web"));
        agent.put("agent/service/deregister/secret", tokenHeader("web"));
        assertThat(agent.instances("secret")).hasSize(1);
        assertThat(agent.send("GET status/leader")).isEqualTo("200 '127.0.0.1:" + agent.http.port() + "'");
    }

    @Test
    void anAsteriskInANameIsNotAWildcard() {
        assertThat(agent.send("PUT agent/service/register {'Name':'web*'}", tokenHeader("web")))
                .startsWith("403");
        assertThat(agent.send("GET health/service/*", tokenHeader("some"))).startsWith("403");
    }

    @Test
    void deniesABlockingQueryWhoseTokenWasRevoked() {
        var waiting = agent.sendAsync("GET health/service/secret?index=2", tokenHeader("all"));
        agent.awaitWaiting(1);
        agent.node.applyAsOperator(new RevokeGrant("token:all"));
        agent.add(ConsulApiFixture.nonConsulInstance("secret", "p1"));
        assertThat(waiting.join().statusCode()).isEqualTo(403);
    }

    private static String[] tokenHeader(String name) {
        return new String[] {"X-Consul-Token", AuthFixtures.token(name)};
    }
}
