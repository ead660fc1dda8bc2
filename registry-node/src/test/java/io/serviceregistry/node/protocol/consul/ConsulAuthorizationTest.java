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
import io.serviceregistry.node.testkit.RequestScope;
import io.serviceregistry.node.testkit.RequiredPermission;
import io.serviceregistry.node.testkit.TeamData;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests the Consul API with access control enforced. */
class ConsulAuthorizationTest {
    private ConsulApiFixture agent = new ConsulApiFixture();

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
        ConsulPermissionTable.verifyAllOperations(
                (token, method, path, body) -> agent.send(method + ' ' + path + ' ' + body, "X-Consul-Token", token));
    }

    @Test
    void everyOperationIsInTheTable() {
        List<ConsulOperation> operations =
                ((ConsulRoutes) agent.api.routes()).namespaces().configured().operations();

        assertThat(ConsulPermissionTable.rows().stream()
                        .map(row -> row.request().split("[ ?]", 3))
                        .map(request -> operations.stream()
                                .filter(each -> each.method().name().equals(request[0]) && each.matches(request[1]))
                                .findFirst()
                                .orElseThrow()))
                .hasSameElementsAs(operations);
    }

    @TestFactory
    Stream<DynamicTest> eachOperationLimitsATokenToItsService() throws Exception {

        TeamData data = new TeamData(agent.node, team -> {
            String[] root = tokenHeader("root");
            agent.register(team.expand("'Name':'$service','Check':{'TTL':'1h','Status':'passing'}"), root);
            agent.put(team.expand("catalog/register {'Node':'$service','Address':'h'}"), root);
            String session = agent.send(team.expand("PUT session/create {'Node':'$service','NodeChecks':[]}"), root);
            team.set(
                    "uuid",
                    ConsulApiFixture.json(session.substring("200 ".length()))
                            .get("ID")
                            .asText());
        });
        RequestScope.Client client = (token, request) -> {
            var response = agent.sendAsync(request, "X-Consul-Token", token).join();
            return RequestScope.Response.ofHttp(response.statusCode(), response.body());
        };
        return ConsulPermissionTable.rows().stream()
                .flatMap(row -> Stream.of("", "?dc=west")
                        .filter(query -> query.isEmpty() || readsMirror(row.request()))
                        .map(query -> row.request() + query)
                        .map(request -> DynamicTest.dynamicTest(
                                request, () -> row.scope().verify(row.permission(), request, data, client))));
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
                .isEqualTo(agent.send("PUT agent/service/deregister/unknown", tokenHeader("web"))
                        .replace("unknown", "secret"));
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

    /** Returns true if the request can read the mirror, in which the instances of the shared node have no checks. */
    private static boolean readsMirror(String request) {
        return request.matches("GET (catalog|health|query)/.*") && !request.contains("health/node/127.0.0.1");
    }

    private static String[] tokenHeader(String name) {
        return new String[] {"X-Consul-Token", AuthFixtures.token(name)};
    }
}
