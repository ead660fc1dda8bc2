package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the names that select a namespace. */
class DnsNamespacesTest {

    @ParameterizedTest
    @CsvSource({
        "web.service.consul, NOERROR, 10.0.0.1",
        "web.service.default.ns.consul, NOERROR, 10.0.0.1",
        "web.service.default.ap.consul, NOERROR, 10.0.0.1",
        "web.service.shop.ns.consul, NOERROR, 10.0.0.2",
        "WEB.service.Shop.NS.consul, NOERROR, 10.0.0.2",
        "blue.web.service.shop.ns.consul, NOERROR, 10.0.0.2",
        "_web._blue.service.shop.ns.consul, NOERROR, 10.0.0.2",
        "web.service.shop.ns.dc1.consul, NOERROR, 10.0.0.2",
        "web.service.shop.ns.default.ap.dc1.dc.consul, NOERROR, 10.0.0.2",
        "web.service.dc1.dc.shop.ns.consul, NOERROR, 10.0.0.2",
        "web.query.shop.ns.consul, NOERROR, 10.0.0.2",
        "web.service.shop.ns.west.peer.consul, NOERROR, 10.0.0.3",
        "web.service.shop.ns.south.dc.consul, SERVFAIL, ",
        "web.service.pay.ns.consul, NXDOMAIN, ",
        "web.service.*.ns.consul, NXDOMAIN, ",
        "web.service.shop.ns.shop.ns.consul, NXDOMAIN, ",
        "web.service.shop.ns.other.ap.consul, NXDOMAIN, ",
        "ns.consul, NOERROR, ",
        "ns.dc1.dc.consul, NOERROR, ",
        "shop.ns.consul, NOERROR, ",
        "service.shop.ns.consul, NOERROR, "
    })
    void aNameSelectsItsNamespace(String name, String code, String address) {
        DnsClientCodec.Response response = zone().query("A", name);

        assertThat(response.code()).isEqualTo(code);
        assertThat(response.answers())
                .hasSize(address == null ? 0 : 1)
                .allMatch(answer -> answer.endsWith(' ' + address));
    }

    @Test
    void theMembersAreAServiceOfTheConfiguredNamespaceOnly() {
        DnsFixture zone = zone();
        zone.members = GrpcApiFixture.CLUSTER.members();

        assertThat(zone.query("SRV", "consul.service.default.ns.consul").data()).hasSameSizeAs(zone.members);
        assertThat(zone.query("SRV", "consul.service.shop.ns.consul").code()).isEqualTo("NXDOMAIN");
    }

    private static DnsFixture zone() {
        DnsFixture zone = new DnsFixture(Map.of());
        zone.register(web("default", "10.0.0.1"));
        zone.register(web("shop", "10.0.0.2"));
        zone.federation.add("west").register(web("shop", "10.0.0.3"));
        return zone;
    }

    private static InstanceSpec.Builder web(String namespace, String address) {
        return InstanceSpec.builder(InstanceKey.of(namespace, "web", address))
                .endpoints(List.of(new Endpoint("", "http://" + address)))
                .tags(List.of("blue"));
    }
}
