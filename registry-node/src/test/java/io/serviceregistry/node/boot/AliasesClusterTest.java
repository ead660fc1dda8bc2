package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient;
import io.serviceregistry.node.testkit.AuthFixtures;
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
    void aRegistrantCannotHijackTheAliasOfAnotherService(@TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String settings = InProcessCluster.QUICK_STOP + """
                auth: {mode: closed, operators: '%s'}
                eureka: {enabled: true}
                consul: {enabled: true}
                dns: {enabled: true, port: %d}
                """.formatted(operators, dnsPort);
        try (InProcessCluster nodes = new InProcessCluster(1, directory, settings)) {
            ClusterHttpClient root = new ClusterHttpClient(nodes).withToken(token("root"));
            ClusterHttpClient alpha = root.withToken(token("alpha"));
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> root.grant("n1", grant("alpha", rule(AccessVerb.REGISTER, "alpha*"))));
            root.grant(
                    "n1",
                    new SetGrant(CallerIdentity.ANONYMOUS, List.of(rule(AccessVerb.DISCOVER, "*")), null, null, ""));

            alpha.ok("PUT", "n1", "/v1/catalog/register", """
                    {"Node": "db", "Address": "10.6.6.6", "Service": {"Service": "alpha-x"}}""");
            alpha.ok("POST", "n1", "/v1/namespaces/default/services/alpha.payments/instances", """
                    {"instance": {"key": {"instance_id": "db/x"}, "endpoints": [{"uri": "http://10.6.6.6"}], "lease": {"no_ttl": true}}}""");
            root.ok("PUT", "n1", "/v1/catalog/register", """
                    {"Node": "db", "Address": "10.0.0.1", "Service": {"Service": "payments", "Tags": ["alpha"]}}""");
            String withVip = EurekaTestClient.instance("ALPHA-X/x", "'vipAddress': 'payments'")
                    .toString();

            assertThat(alpha.status("POST", "n1", "/eureka/apps/ALPHA-X", withVip))
                    .isEqualTo(403);
            NodeEndpoints endpoints = new NodeEndpoints(nodes, root, "n1", dnsPort);
            for (String name : List.of("alpha.payments.service.consul", "db.node.consul")) {
                assertThat(ProtocolReader.records(endpoints, name, "A"))
                        .as(name)
                        .containsExactly("10.0.0.1");
            }
        }
    }
}
