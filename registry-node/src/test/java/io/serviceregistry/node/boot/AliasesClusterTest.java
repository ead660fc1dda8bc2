package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.Gates.grant;
import static io.serviceregistry.node.testkit.Gates.rule;
import static io.serviceregistry.node.testkit.Gates.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.eureka.EurekaClient;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that, with access control enforced, a registrant cannot take over another team's Eureka VIP, DNS tag name or node name. */
class AliasesClusterTest {
    private final int dnsPort = FreePorts.find(1).get(0);

    @Test
    void aliasesKeepPointingAtTheirOwner(@TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + Gates.hash("root"));
        String settings = NodesInOneJvm.QUICK_STOP + """
                auth: {mode: closed, operators: '%s'}
                eureka: {enabled: true}
                consul: {enabled: true}
                dns: {enabled: true, port: %d}
                """.formatted(operators, dnsPort);
        try (NodesInOneJvm nodes = new NodesInOneJvm(1, directory, settings)) {
            NodesHttp root = new NodesHttp(nodes).showing(token("root"));
            NodesHttp alpha = root.showing(token("alpha"));
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> root.grant("n1", grant("alpha", rule(Verb.REGISTER, "alpha*"))));
            root.grant("n1", new SetGrant(Identity.ANONYMOUS, List.of(rule(Verb.DISCOVER, "*")), null, null, ""));

            alpha.ok("PUT", "n1", "/v1/catalog/register", """
                    {"Node": "db", "Address": "10.6.6.6", "Service": {"Service": "alpha-x"}}""");
            alpha.ok("POST", "n1", "/v1/namespaces/default/services/alpha.payments/instances", """
                    {"instance": {"key": {"instance_id": "db/x"}, "endpoints": [{"uri": "http://10.6.6.6"}], "lease": {"no_ttl": true}}}""");
            root.ok("PUT", "n1", "/v1/catalog/register", """
                    {"Node": "db", "Address": "10.0.0.1", "Service": {"Service": "payments", "Tags": ["alpha"]}}""");
            String withVip = EurekaClient.instance("ALPHA-X/x", "'vipAddress': 'payments'")
                    .toString();

            assertThat(alpha.status("POST", "n1", "/eureka/apps/ALPHA-X", withVip))
                    .isEqualTo(403);
            DoorsOfNode doors = new DoorsOfNode(nodes, root, "n1", dnsPort);
            for (String name : List.of("alpha.payments.service.consul", "db.node.consul")) {
                assertThat(DoorReader.records(doors, name, "A")).as(name).containsExactly("10.0.0.1");
            }
        }
    }
}
