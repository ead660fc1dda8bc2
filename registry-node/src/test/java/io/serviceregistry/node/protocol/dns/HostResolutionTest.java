package io.serviceregistry.node.protocol.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.protocol.dns.DnsClientCodec.Response;
import io.serviceregistry.node.protocol.dns.wire.DnsAnswerParser;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests DNS resolution of instances that are registered by host name, and forwarding of queries for other domains. */
class HostResolutionTest {
    private static final String SHOP = "shop.service.consul";

    private DnsFixture zone = new DnsFixture(Map.of("REGISTRY_DNS_RECURSORS", "127.0.0.1"));

    @Test
    void anAliasWithinTheDomainComesWithTheAddressesOfItsTarget() {
        zone.register("shop", "front.service.dc1.consul");
        zone.register("front", "Web.service.consul.");
        zone.register("web", "10.0.0.1", "[fd00::1]");

        assertThat(zone.query("A", SHOP).answers())
                .containsExactly(
                        SHOP + ". 0 CNAME front.service.dc1.consul.",
                        "front.service.dc1.consul. 0 CNAME web.service.consul.",
                        "web.service.consul. 0 A 10.0.0.1");
        assertThat(zone.query("AAAA", SHOP).data()).endsWith("fd00:0:0:0:0:0:0:1");
        assertThat(zone.query("CNAME", SHOP).answers()).hasSize(1);
        assertThat(zone.query("SRV", "front.service.consul").additional())
                .containsExactly("web.service.consul. 0 A 10.0.0.1");
    }

    @Test
    void returnsADanglingCnameAndFailsOnALoop() {
        zone.register("shop", "web.service.consul");
        assertThat(zone.query("A", SHOP).data()).containsExactly("web.service.consul.");

        zone.register("web", SHOP);
        assertThat(zone.query("A", SHOP).code()).isEqualTo("SERVFAIL");
        assertThat(zone.query("SRV", SHOP).answers()).hasSize(1);
    }

    @Test
    void aLargeTargetResolvesWithoutTcp() {
        zone.register("shop", "web.service.consul");
        zone.registerMany("web", 50);

        assertThat(zone.query("A", SHOP).truncated()).isFalse();
        assertThat(zone.query("A", SHOP).answers()).hasSizeGreaterThan(20);
        assertThat(zone.query("SRV", SHOP).truncated()).isFalse();
    }

    @Test
    void aHostNameIsResolvedByTheRecursorsForEveryCaller() throws Exception {
        zone.sender = InetAddress.getByName("192.0.2.1");
        zone.register("shop", "db.example");
        upstreamReturns("other.example A 10.6.6.6", "DB.example CNAME lb.example", "lb.example A 10.0.0.7");

        assertThat(zone.query("A", SHOP).answers())
                .containsExactly(
                        SHOP + ". 0 CNAME db.example.",
                        "db.example. 60 CNAME lb.example.",
                        "lb.example. 60 A 10.0.0.7");
        assertThat(zone.query("SRV", SHOP).additional()).hasSize(2);
    }

    @Test
    void aRecursorIsNotTrustedForNamesOfTheDomain() {
        zone.register("shop", "db.example");
        zone.register("web", "10.0.0.1");
        upstreamReturns("db.example CNAME web.service.consul", "web.service.consul A 10.6.6.6");

        assertThat(zone.query("A", SHOP).data()).containsExactly("db.example.", "web.service.consul.", "10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, '', 127.0.0.9, NOERROR",
        "127.0.0.1, '', ::1, NOERROR",
        "127.0.0.1, '', 10.0.0.9, REFUSED",
        "[::1]:5353, 10.0.0.0/9, 10.127.0.9, NOERROR",
        "::1, 10.0.0.0/9, 10.128.0.9, REFUSED",
        "'', 0.0.0.0/0, 127.0.0.1, REFUSED"
    })
    void otherDomainsAreForwardedOnlyForTheConfiguredClients(
            String recursors, String clients, String sender, String code) throws Exception {
        zone = new DnsFixture(Map.of("REGISTRY_DNS_RECURSORS", recursors, "REGISTRY_DNS_RECURSION_CLIENTS", clients));
        zone.sender = InetAddress.getByName(sender);
        upstreamReturns("db.example A 10.0.0.7");

        assertThat(zone.query("A", "db.example").code()).isEqualTo(code);
    }

    @Test
    void aForwardedQueryIsTruncatedOrFailsLikeAnyOther() {
        assertThat(zone.query("A", "db.example").code()).isEqualTo("SERVFAIL");

        upstreamReturns(
                IntStream.range(0, 50).mapToObj(i -> "db.example A 10.0.0." + i).toArray(String[]::new));
        Response response = zone.query("A", "db.example");
        assertThat(response.truncated()).isTrue();
        assertThat(response.bytes()).isLessThan(512);
    }

    @ParameterizedTest
    @CsvSource({"RECURSORS, dns.example", "RECURSORS, 10.0.0.1:0", "RECURSORS, 10.0.1", "RECURSION_CLIENTS, 10.0.0.0/33"
    })
    void aWrongAddressIsRejected(String key, String value) {
        assertThatThrownBy(() -> new DnsFixture(Map.of("REGISTRY_DNS_" + key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(value);
    }

    @Test
    void aCorruptResponseIsParsedOrIgnored() {
        byte[] good = DnsClientCodec.response(DnsClientCodec.query("A", "a.b"), 0, "a.b CNAME c.d", "c.d A 10.0.0.1");
        byte[] pointerLoop = DnsClientCodec.withByte(DnsClientCodec.withByte(good, 12, 0xC0), 13, 12);

        assertThat(DnsAnswerParser.read(pointerLoop)).isEmpty();
        ParserFuzzer.bytes(HostResolutionTest.class, good, ConfigException.class, DnsAnswerParser::read);
    }

    private void upstreamReturns(String... records) {
        zone.upstream =
                query -> completedFuture(Optional.of(DnsClientCodec.response(query.withId(query.id()), 0, records)));
    }
}
