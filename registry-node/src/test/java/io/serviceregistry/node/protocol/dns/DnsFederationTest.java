package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.dns.ManualFederatedCatalog.Mirror;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the DNS names of remote clusters, and the names that fail over. */
class DnsFederationTest {
    private final DnsFixture zone = new DnsFixture(Map.of());
    private final Mirror west = zone.federation.add("west");
    private final Mirror north = zone.federation.add("north");

    @ParameterizedTest
    @CsvSource({
        "orders.service.consul, NOERROR 10.0.0.1",
        "orders.service.test.consul, NOERROR 10.0.0.1",
        "orders.service.dc1.dc.consul, NOERROR 10.0.0.1",
        "orders.service.West.consul, NOERROR 10.1.0.1 10.1.0.2",
        "orders.service.west.dc.consul, NOERROR 10.1.0.1 10.1.0.2",
        "v2.orders.service.west.peer.consul, NOERROR 10.1.0.2",
        "_orders._v2.west.consul, NOERROR 10.1.0.2",
        "_orders._tcp.service.north.peer.consul, NOERROR 10.2.0.1",
        "h1.node.consul, NOERROR 10.0.0.1",
        "h1.node.west.consul, NOERROR 10.1.0.1",
        "0a010001.addr.west.dc.consul, NOERROR 10.1.0.1",
        "orders.query.consul, NOERROR 10.0.0.1",
        "v2.orders.query.dc1.consul, NOERROR 10.1.0.2",
        "_orders._v2.query.consul, NOERROR 10.1.0.2",
        "orders.query.north.consul, NOERROR 10.2.0.1",
        "query.consul, NOERROR",
        "peer.consul, NOERROR",
        "west.dc.consul, NOERROR",
        "service.west.consul, NOERROR",
        "v2.orders.query.north.consul, NXDOMAIN",
        "absent.query.consul, NXDOMAIN",
        "absent.service.west.consul, NXDOMAIN",
        "h2.node.north.consul, NXDOMAIN",
        "orders.service.south.consul, SERVFAIL",
        "orders.service.south.peer.consul, SERVFAIL",
        "orders.query.south.dc.consul, SERVFAIL"
    })
    void resolvesNameInItsCluster(String name, String expected) {
        zone.register(instance("orders", "h1/o", "10.0.0.1"));
        west.register(instance("orders", "h1/o", "10.1.0.1"));
        west.register(instance("orders", "h2/o", "10.1.0.2").tags(List.of("v2")));
        north.register(instance("orders", "h1/o", "10.2.0.1"));

        assertThat(resolve(name)).isEqualTo(expected);
    }

    @Test
    void failoverPrefersFreshMirrorsAndReportsItsChoice() {
        west.register(instance("orders", "o", "10.1.0.1"));
        north.register(instance("orders", "o", "10.2.0.1"));
        assertThat(resolve("orders.query.consul")).isEqualTo("NOERROR 10.1.0.1");

        west.stale = true;
        assertThat(resolve("orders.query.consul")).isEqualTo("NOERROR 10.2.0.1");
        assertThat(texts("orders.query.consul")).contains("cluster=north", "age-millis=7000", "stale=false");

        north.stale = true;
        assertThat(texts("orders.query.consul")).contains("cluster=west", "age-millis=60000", "stale=true");

        zone.register("orders", "10.0.0.1");
        assertThat(texts("orders.query.consul")).contains("cluster=dc1");
        assertThat(texts("orders.service.north.consul")).contains("cluster=north");
    }

    @Test
    void onlyFreshMirrorsProveThatANameDoesNotExist() {
        west.stale = true;
        assertThat(List.of("a.service.west.consul", "a.node.west.consul", "a.query.consul"))
                .allSatisfy(name -> assertThat(resolve(name)).isEqualTo("SERVFAIL"));

        west.stale = false;
        north.synced = false;
        assertThat(resolve("a.service.west.consul")).isEqualTo("NXDOMAIN");
        assertThat(resolve("a.service.north.consul")).isEqualTo("SERVFAIL");
        assertThat(resolve("a.query.consul")).isEqualTo("SERVFAIL");
        assertThat(resolve("api.example.com.query.consul")).isEqualTo("NXDOMAIN");
    }

    @Test
    void hostNamesOfAMirrorResolveInItsCluster() {
        zone.register("db", "10.0.0.1");
        west.register(instance("db", "d", "[fd00::1]")).register(instance("shop", "s", "db.service.consul"));

        assertThat(zone.query("AAAA", "shop.query.consul").data())
                .containsExactly("db.service.west.peer.consul.", "fd00:0:0:0:0:0:0:1");
        String target =
                zone.query("SRV", "db.service.west.consul").data().get(0).replaceAll(".* |\\.$", "");
        assertThat(zone.query("AAAA", target).data()).containsExactly("fd00:0:0:0:0:0:0:1");
    }

    @Test
    void aMirrorWhoseRevisionGoesBackIsServedAnew() {
        west.register(instance("web", "h1/w", "10.1.0.1")).register(instance("web", "h2/w", "10.1.0.2"));
        assertThat(resolve("h1.node.west.consul")).isEqualTo("NOERROR 10.1.0.1");

        west.wipe().register(instance("web", "h1/w", "10.1.0.3"));

        assertThat(resolve("h1.node.west.consul")).isEqualTo("NOERROR 10.1.0.3");
        assertThat(resolve("h2.node.west.consul")).isEqualTo("NXDOMAIN");
        assertThat(resolve("web.service.west.consul")).isEqualTo("NOERROR 10.1.0.3");
    }

    @Test
    void aNamespaceWithARemoteHomeIsReadFromThatMirror() {
        zone.federation.home = "north";
        north.register(instance("orders", "o", "10.2.0.1"));

        assertThat(resolve("orders.service.consul")).isEqualTo("NOERROR 10.2.0.1");
        assertThat(resolve("orders.service.test.consul")).isEqualTo("NOERROR 10.2.0.1");
        assertThat(resolve("absent.service.dc1.consul")).isEqualTo("NXDOMAIN");
    }

    private String resolve(String name) {
        DnsClientCodec.Response response = zone.query("A", name);
        return Stream.concat(
                        Stream.of(response.code()), response.data().stream().sorted())
                .collect(Collectors.joining(" "));
    }

    private String texts(String name) {
        return String.join(" ", zone.query("TXT", name).data());
    }
}
