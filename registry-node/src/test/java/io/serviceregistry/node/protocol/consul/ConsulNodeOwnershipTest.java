package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.testkit.AuthFixtures;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Verifies that a Consul node has one address, which only a caller with the permission for the node can set. */
class ConsulNodeOwnershipTest {
    private static final String[] OWNER = {"X-Consul-Token", AuthFixtures.token("owner")};
    private static final String[] ALPHA = {"X-Consul-Token", AuthFixtures.token("alpha")};

    @AutoClose
    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulNodeOwnershipTest() throws Exception {}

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

        assertThat(agent.get("catalog/nodes", OWNER).findValuesAsText("Address"))
                .containsExactly("10.0.0.1");
        assertThat(agent.get("catalog/node/h1", OWNER).at("/Node/Address").asText())
                .isEqualTo("10.0.0.1");
        assertThat(agent.get("catalog/node/h1", OWNER)
                        .at("/Services/db/Service")
                        .asText())
                .isEqualTo("db");
        assertThat(agent.get("health/node/h1", OWNER).findValuesAsText("ServiceID"))
                .doesNotContain("");
        assertThat(ConsulOriginFields.of(agent.spec("alpha-y")).orElseThrow().guest())
                .isTrue();

        agent.put(register("10.0.0.2", "'Service':'db'"), OWNER);
        agent.put("catalog/deregister {'Node':'h1'}", OWNER);
        assertThat(agent.instances("db")).isEmpty();
    }

    private static String register(String address, String service) {
        return "catalog/register {'Node':'h1','Address':'" + address + "','Service':{" + service + "}}";
    }
}
