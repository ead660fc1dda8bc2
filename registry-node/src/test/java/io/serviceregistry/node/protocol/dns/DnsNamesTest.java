package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how DNS names map to services, tags, nodes and addresses. */
class DnsNamesTest {
    private final DnsFixture zone = new DnsFixture(Map.of("REGISTRY_DNS_DOMAIN", "consul, Registry.Internal."));

    @ParameterizedTest
    @CsvSource({
        "orders.service.consul, NOERROR 10.0.0.1 10.0.0.2",
        "oRdErS.SERVICE.Dc1.conSul, NOERROR 10.0.0.1 10.0.0.2",
        "orders.service.registry.internal, NOERROR 10.0.0.1 10.0.0.2",
        "canary.orders.service.consul, NOERROR 10.0.0.2",
        "v1.2.orders.service.dc1.consul, NOERROR 10.0.0.2",
        "_orders._tcp.service.consul, NOERROR 10.0.0.1 10.0.0.2",
        "_orders._tcp.consul, NOERROR 10.0.0.1 10.0.0.2",
        "_orders._canary.dc1.consul, NOERROR 10.0.0.2",
        "eu.billing_v2.service.consul, NOERROR 10.0.0.3",
        "blue.eu.billing_v2.service.consul, NOERROR 10.0.0.3",
        "_eu.billing_v2._tcp.service.consul, NOERROR 10.0.0.3",
        "web-1.node.consul, NOERROR 10.0.0.1",
        "10.0.0.2.node.dc1.consul, NOERROR 10.0.0.2",
        "0A000007.addr.dc1.consul, NOERROR 10.0.0.7",
        "service.consul, NOERROR",
        "dc1.consul, NOERROR",
        "addr.dc1.consul, NOERROR",
        "_tcp.service.consul, NOERROR",
        "order.service.consul, NXDOMAIN",
        "blue.orders.service.consul, NXDOMAIN",
        "orders.service.dc2.consul, SERVFAIL",
        "canary.orders.service.dc2.consul, SERVFAIL",
        "_orders._tcp.service.dc2.consul, SERVFAIL",
        "_orders._tcp.dc2.consul, SERVFAIL",
        "web-1.node.dc2.consul, SERVFAIL",
        "0a000007.addr.dc2.consul, NOERROR 10.0.0.7",
        "_orders._v1.2.consul, NOERROR 10.0.0.2",
        "orders.dc2.consul, NXDOMAIN",
        "orders.consul, NXDOMAIN",
        "*.service.consul, NXDOMAIN",
        "web-2.node.consul, NXDOMAIN",
        "0a0000.addr.dc1.consul, NXDOMAIN",
        "orders.service.notconsul, REFUSED",
        "internal, REFUSED",
        "1.0.0.10.in-addr.arpa, REFUSED"
    })
    void resolvesNameAndEchoesItsCase(String name, String expected) {
        zone.register(instance("orders", "Web-1/o", "10.0.0.1"));
        zone.register(instance("orders", "10.0.0.2/o", "10.0.0.2").tags(List.of("Canary", "v1.2")));
        zone.register(instance("EU.Billing_v2", "b", "10.0.0.3").tags(List.of("blue")));
        zone.register("eu.bill", "10.0.0.4");

        DnsClientCodec.Response response = zone.query("A", name);

        assertThat(Stream.concat(
                        Stream.of(response.code()), response.data().stream().sorted()))
                .containsExactly(expected.split(" ", -1));
        assertThat(response.question()).isEqualTo(name + '.');
        assertThat(response.answers()).allMatch(line -> line.startsWith(name));
    }

    @Test
    void srvTargetIsInTheQueriedDomainAndResolves() {
        zone.register("orders", "[fd00::1]");
        String target = "fd000000000000000000000000000001.addr.dc1.registry.internal";

        assertThat(zone.query("SRV", "orders.service.registry.internal").data())
                .containsExactly("1 100 80 " + target + '.');
        assertThat(zone.query("AAAA", target).data()).containsExactly("fd00:0:0:0:0:0:0:1");
    }

    @Test
    void lowerCaseServiceWinsOverUpperCase() {
        zone.register("orders", "10.0.0.1");
        zone.register("ORDERS", "10.0.0.2");

        assertThat(zone.query("A", "ORDERS.service.consul").data()).containsExactly("10.0.0.1");
    }

    @Test
    void newerInstanceCannotTakeOverANodeName() {
        zone.register(instance("orders", "db/o", "10.0.0.1"));
        zone.register(instance("aaa", "db/x", "10.0.0.2"));
        zone.register(instance("aaa", "10.0.0.3/x", "10.0.0.2"));

        assertThat(zone.query("A", "db.node.consul").data()).containsExactly("10.0.0.1");
        assertThat(zone.query("A", "10.0.0.3.node.consul").data()).containsExactly("10.0.0.3");
    }

    @Test
    void otherNamespacesAreInvisible() {
        zone.register(
                instance("orders", "o", "10.0.0.1").key(new InstanceKey(new ServiceKey("shop", "Orders"), "web/o")));

        assertThat(zone.query("A", "orders.service.consul").code()).isEqualTo("NXDOMAIN");
        assertThat(zone.query("A", "web.node.consul").code()).isEqualTo("NXDOMAIN");
    }

    @Test
    void nodeAddressFollowsItsInstance() {
        assertThat(zone.query("A", "web.node.consul").code()).isEqualTo("NXDOMAIN");
        for (String address : List.of("10.0.0.1", "10.0.0.2")) {
            zone.register(instance("orders", "web/o", address));
            assertThat(zone.query("A", "web.node.consul").data()).containsExactly(address);
        }
    }
}
