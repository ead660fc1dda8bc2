package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.testkit.Gates;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Verifies that a Consul node has one address, which only a caller with the permission for the node can set. */
class NodeClaimsTest {
    private static final String[] OWNER = {"X-Consul-Token", Gates.token("owner")};
    private static final String[] ALPHA = {"X-Consul-Token", Gates.token("alpha")};

    @AutoClose
    private final Agent agent = new Agent();

    NodeClaimsTest() throws Exception {}

    @Test
    void theServicesOfANodeFollowItsAddress() throws Exception {
        agent.put(register("10.0.0.1", "'Service':'db'},'Check':{'CheckID':'c','ServiceID':'db','Status':'warning'"));
        agent.put(register("10.0.0.1", "'Service':'box','Address':'172.17.0.5'"));
        agent.put(register("10.0.0.7", "'Service':'cache'},'NodeMeta':{'rack':'r1'"));
        agent.put(register("10.0.0.9", "'Service':'late'},'SkipNodeUpdate':true,'NodeMeta':{"));

        for (String service : new String[] {"db", "box", "cache", "late"}) {
            assertThat(agent.all("Address", "catalog/service/" + service + "?node-meta=rack:r1"))
                    .containsExactly("10.0.0.7");
        }
        assertThat(agent.spec("db").endpoints().get(0).uri()).isEqualTo("http://10.0.0.7:80");
        assertThat(agent.spec("box").endpoints().get(0).uri()).isEqualTo("http://172.17.0.5:80");
        assertThat(agent.all("Status", "health/checks/db")).containsExactly("warning");
    }

    @Test
    void aGuestNeitherMovesNorDescribesNorBlocksANode() throws Exception {
        agent.node.operate(
                Gates.grant(
                        "owner",
                        Gates.rule(Verb.REGISTER, "db"),
                        Gates.rule(Verb.REGISTER, "h1"),
                        Gates.rule(Verb.DISCOVER, "*")),
                Gates.grant("alpha", Gates.rule(Verb.REGISTER, "alpha-*")),
                new SetClosed(true));
        agent.put(register("10.6.6.6", "'Service':'alpha-first'"), ALPHA); // registers before the node's owner does
        agent.put("/_node/h1/v1/agent/maintenance?enable=true", ALPHA);
        agent.put(register("10.0.0.1", "'Service':'db'"), OWNER);

        assertThat(agent.ask("PUT " + register("10.6.6.7", "'Service':'alpha-x'"), ALPHA))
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
        assertThat(NodeClaims.of(agent.spec("alpha-y")).orElseThrow().guest()).isTrue();

        agent.put(register("10.0.0.2", "'Service':'db'"), OWNER);
        agent.put("catalog/deregister {'Node':'h1'}", OWNER);
        assertThat(agent.instances("db")).isEmpty();
    }

    private static String register(String address, String service) {
        return "catalog/register {'Node':'h1','Address':'" + address + "','Service':{" + service + "}}";
    }
}
