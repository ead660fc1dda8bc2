package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the records of stored Consul nodes and of the cluster's members, and reverse lookups. */
class ConsulNodeRecordsTest {

    private final DnsFixture zone = new DnsFixture(Map.of());

    ConsulNodeRecordsTest() {
        Map<String, String> meta = Map.of("rack", "r1", "a=b", "`", "rfc1035-spf", "v=spf1", "long", "x".repeat(251));
        zone.register(StoredConsulNode.registration(new ConsulInstanceData.Node("H1", "10.0.0.1", meta))
                .toDraft(ConsulOriginFields.nodeNamespace(zone.config.protocol().namespace()), false));
    }

    @Test
    void aNodeWithoutServicesHasItsAddressAndMetadata() {
        assertThat(zone.query("A", "h1.node.consul").data()).containsExactly("10.0.0.1");
        assertThat(zone.query("TXT", "h1.node.consul").data())
                .containsExactly("a`=b=``", "long=" + "x".repeat(250) + " x", "rack=r1", "v=spf1");
    }

    @Test
    void anAddressPointsToItsNodeOrElseToAService() {
        zone.register(instance("web", "h1/web", "10.0.0.1"));
        zone.register(instance("box", "h1/box", "[fd00::5]"));
        assertThat(zone.query("PTR", "1.0.0.10.in-addr.arpa").data()).containsExactly("h1.node.dc1.consul.");
        assertThat(zone.query("PTR", "5" + ".0".repeat(29) + ".d.f.ip6.arpa").data())
                .containsExactly("box.service.dc1.consul.");
        for (String unknown : List.of("2.0.0.10.in-addr.arpa", "0.10.in-addr.arpa", "a.b.c.d.in-addr.arpa")) {
            assertThat(zone.query("PTR", unknown).code()).isEqualTo("REFUSED");
        }
    }

    @Test
    void theMembersAreTheServiceConsul() {
        zone.members = GrpcApiFixture.CLUSTER.members();
        assertThat(zone.query("SRV", "consul.service.consul").data()).hasSameSizeAs(zone.members);
        assertThat(zone.query("A", "n1.node.consul").code()).isEqualTo("NOERROR");
        assertThat(zone.query("A", "tag.consul.service.consul").code()).isEqualTo("NXDOMAIN");
    }

    @Test
    void aNodeIsHiddenUnlessItsNameOrAServiceMayBeDiscovered() {
        zone.members = GrpcApiFixture.CLUSTER.members();
        zone.register(instance("secret", "h1/secret", "10.0.0.2"));
        zone.applyAsOperator(new SetGrant(
                CallerIdentity.ANONYMOUS, List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "web")), null, null, ""));
        zone.applyAsOperator(new SetClosed(true));
        assertThat(zone.query("TXT", "h1.node.consul").code()).isEqualTo("NXDOMAIN");
        assertThat(zone.query("A", "consul.service.consul").code()).isEqualTo("REFUSED");
        for (String address : List.of("1.0.0.10.in-addr.arpa", "2.0.0.10.in-addr.arpa")) {
            assertThat(zone.query("PTR", address).answers()).isEmpty();
        }
        zone.applyAsOperator(
                Fixtures.register(instance("web", "h1/web", "10.0.0.3").build()));
        assertThat(zone.query("A", "h1.node.consul").data()).containsExactly("10.0.0.1");
    }
}
