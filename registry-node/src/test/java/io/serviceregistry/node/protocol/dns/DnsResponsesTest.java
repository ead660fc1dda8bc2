package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsClientCodec.query;
import static io.serviceregistry.node.protocol.dns.DnsClientCodec.withByte;
import static io.serviceregistry.node.protocol.dns.DnsClientCodec.withEdns;
import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.protocol.dns.DnsClientCodec.Response;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which records and response codes each type of DNS query gets. */
class DnsResponsesTest {
    private static final String ORDERS = "orders.service.consul";

    private DnsFixture zone = new DnsFixture(Map.of("REGISTRY_DNS_TTL", "3s"));

    @Test
    void returnsEachAddressOnceAuthoritatively() {
        zone.register("orders", "10.0.0.1:80", "10.0.0.1:81", "10.0.0.2", "[fd00::1]");

        Response response = zone.query("A", ORDERS);

        assertThat(response.answers()).containsExactlyInAnyOrder(ORDERS + ". 3 A 10.0.0.1", ORDERS + ". 3 A 10.0.0.2");
        assertThat(response.id()).isEqualTo(7);
        assertThat(response.flags()).isEqualTo(0x8500);
        assertThat(response.authority()).isEmpty();
        assertThat(zone.query("AAAA", ORDERS).data()).containsExactly("fd00:0:0:0:0:0:0:1");
        assertThat(zone.counted).containsExactly("A OK", "AAAA OK");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 50})
    void everyInstanceIsSometimesFirst(int instances) {
        zone.registerMany("orders", instances);

        assertThat(IntStream.range(0, 10 * instances)
                        .mapToObj(i -> zone.query("A", ORDERS).data().get(0))
                        .distinct())
                .hasSize(instances);
    }

    @Test
    void srvHasEachPortOnceAndAddressesForSyntheticTargets() {
        zone.register("orders", "10.0.0.1", "10.0.0.1:80", "10.0.0.1:81", "Shop.example.:82", "no..name:83");

        Response response = zone.query("SRV", ORDERS);

        assertThat(response.data())
                .containsExactlyInAnyOrder(
                        "1 100 80 0a000001.addr.dc1.consul.",
                        "1 100 81 0a000001.addr.dc1.consul.",
                        "1 100 82 shop.example.");
        assertThat(response.additional()).hasSize(2).containsOnly("0a000001.addr.dc1.consul. 3 A 10.0.0.1");
    }

    @Test
    void serviceWithOnlyHostNamesGetsOneCname() {
        zone.register("orders", "a.example", "b.example");

        assertThat(zone.query("A", ORDERS).answers()).singleElement().asString().matches(".* 0 CNAME [ab].example.");
        assertThat(zone.query("CNAME", ORDERS).answers()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"consul, 3, 6, 20", "consul, 0, 0, 20", "consul, 20, 40, 20", "eureka, 3, 2000, 2000"})
    void anInstanceOfConsulHasItsWarningWeightWhileACheckWarns(String protocol, int warning, int weight, int passing) {
        zone = new DnsFixture(Map.of("REGISTRY_DNS_WEIGHT_SCALE", "2"));
        zone.register(instance("orders", "a", "a")
                .weight(1_000)
                .checks(List.of(Fixtures.check("ttl", CheckStatus.WARNING)))
                .origin(new ProtocolSpecificData(
                        protocol, "{\"service\": {\"passing\": 10, \"warning\": " + warning + "}}")));
        assertThat(zone.query("SRV", ORDERS).data()).containsExactly("1 " + weight + " 80 a.");

        zone.apply(Fixtures.report("orders/a", "ttl", CheckStatus.PASSING, ""));
        assertThat(zone.query("SRV", ORDERS).data()).containsExactly("1 " + passing + " 80 a.");
    }

    @Test
    void eachHostAndEachOfItsPortsIsListedOnce() {
        IntStream.range(0, 6).forEach(i -> zone.register(instance("orders", "i" + i, "10.0.0.1:" + (80 + i % 3))));

        assertThat(zone.query("SRV", ORDERS).data()).hasSize(3).doesNotHaveDuplicates();
        assertThat(zone.query("A", ORDERS).data()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"511, 100, 511, 1", "65535, 100, 65535, 1", "10, 158, 50, 8"})
    void aServiceWithAnInstanceOfConsulHasConsulsWeights(int passing, int other, int first, int second) {
        zone.register(instance("orders", "a", "a")
                .weight(Math.min(1_000_000, 100 * passing))
                .origin(new ProtocolSpecificData("consul", "{\"service\": {\"passing\": " + passing + "}}")));
        zone.register(instance("orders", "b", "b").weight(other));
        assertThat(zone.query("SRV", ORDERS).data())
                .containsExactlyInAnyOrder("1 " + first + " 80 a.", "1 " + second + " 80 b.");

        zone.register(instance("orders", "a", "a"));
        assertThat(zone.query("SRV", ORDERS).data()).containsExactlyInAnyOrder("1 100 80 a.", "1 " + other + " 80 b.");
    }

    @Test
    void weightsAreScaledAndKeepTheirProportionsBeyondSixteenBits() {
        zone = new DnsFixture(Map.of("REGISTRY_DNS_WEIGHT_SCALE", "256"));
        zone.register(instance("orders", "a", "a").weight(2));
        assertThat(zone.query("SRV", ORDERS).data()).containsExactly("1 512 80 a.");

        zone.register(instance("orders", "b", "b").weight(1_000_000));
        zone.register(instance("orders", "c", "c").weight(200_000));
        assertThat(zone.query("SRV", ORDERS).data())
                .containsExactlyInAnyOrder("1 1 80 a.", "1 65535 80 b.", "1 13107 80 c.");
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1"})
    void omitsCriticalAndOptionallyWarningInstances(String onlyPassing, int listed) {
        zone = new DnsFixture(Map.of("REGISTRY_DNS_ONLY_PASSING", onlyPassing));
        for (CheckStatus status : CheckStatus.values()) {
            zone.register(
                    instance("orders", status.name(), status.name()).checks(List.of(Fixtures.check("c", status))));
        }

        assertThat(zone.query("SRV", ORDERS).data())
                .hasSize(listed)
                .contains("1 100 80 passing.")
                .doesNotContain("1 100 80 critical.");
    }

    @Test
    void serviceWithoutAHealthyInstanceDoesNotExist() {
        assertNoRecords(zone.query("A", ORDERS), "NXDOMAIN");
        zone.register("orders", "10.0.0.1");
        assertThat(zone.query("A", ORDERS).answers()).hasSize(1);

        zone.apply(Fixtures.override("orders/10.0.0.1", DeclaredInstanceStatus.OUT_OF_SERVICE));

        assertNoRecords(zone.query("A", ORDERS), "NXDOMAIN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"AAAA", "TXT", "SOA", "NS"})
    void returnsNoDataForOtherRecordTypes(String type) {
        zone.register(instance("orders", "web/o1", "10.0.0.1").metadata(Fixtures.metadata("not", "shown")));

        assertNoRecords(zone.query(type, ORDERS), "NOERROR");
        assertNoRecords(zone.query(type, "web.node.consul"), "NOERROR");
        assertNoRecords(zone.query(type, "0a000001.addr.dc1.consul"), "NOERROR");
    }

    @Test
    void prefersTheEndpointNamedIp() {
        zone.register(instance("orders", "o", "pod")
                .endpoints(List.of(new Endpoint("", "http://pod"), new Endpoint("ip", "http://10.0.0.1"))));

        assertThat(zone.query("A", ORDERS).data()).containsExactly("10.0.0.1");
    }

    @Test
    void anyGetsOneSetOfRecords() {
        zone.register("orders", "10.0.0.1", "[fd00::1]");

        assertThat(zone.query("ANY", ORDERS).data()).containsExactly("10.0.0.1");
    }

    @Test
    void soaAndNsNameThisNodeWithLogIndexAsSerial() {
        zone.register("orders", "10.0.0.1");

        assertThat(zone.query("SOA", "consul").data())
                .containsExactly("0a090909.addr.dc1.consul. hostmaster.consul. "
                        + zone.leader.image().logIndex() + " 3600 600 86400 3");
        assertThat(zone.query("NS", "consul").data()).containsExactly("0a090909.addr.dc1.consul.");
        assertThat(zone.query("NS", "consul").additional()).containsExactly("0a090909.addr.dc1.consul. 3 A 10.9.9.9");
    }

    @Test
    void usesEdnsVersionZeroOnlyIfTheQueryHasEdns() {
        byte[] question = query("SOA", "consul");

        assertThat(zone.query(question).additional()).isEmpty();
        assertThat(zone.query(withEdns(question, 4096, 0)).additional()).containsExactly("OPT 1232 00000000");
        Response newer = zone.query(withEdns(question, 4096, 1));
        assertThat(newer.additional()).containsExactly("OPT 1232 01000000");
        assertThat(newer.answers()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"100, 512, 7", "800, 800, 12", "4096, 1232, 19"})
    void aDatagramHoldsAsManyTargetsAsFitAndNeedsNoTcp(int requested, int limit, int records) {
        zone.registerMany("orders", 30);

        Response response = zone.query(withEdns(query("SRV", ORDERS), requested, 0));

        assertThat(response.truncated()).isFalse();
        assertThat(response.bytes()).isLessThanOrEqualTo(limit);
        assertThat(response.answers()).hasSize(records);
        assertThat(response.additional()).hasSize(records + 1);
        assertThat(zone.counted).containsExactly("SRV TRUNCATED");
    }

    @ParameterizedTest
    @CsvSource({"A, 10.0.0.%d, 29", "AAAA, [fd00::%d], 16", "ANY, 10.0.0.%d, 29", "SRV, host-%d.example, 13"})
    void onlyEnableTruncateSendsTheResolversOfALargeServiceToTcp(String type, String host, int records) {
        for (boolean enabled : List.of(false, true)) {
            zone = new DnsFixture(enabled ? Map.of("REGISTRY_DNS_ENABLE_TRUNCATE", "true") : Map.of());
            IntStream.range(10, 50).forEach(i -> zone.register(instance("orders", "i" + i, host.formatted(i))));

            Response response = zone.query(type, ORDERS);

            assertThat(response.truncated()).isEqualTo(enabled);
            assertThat(response.answers()).hasSize(records);
        }
    }

    @Test
    void aDatagramThatHasRoomOnlyForAnAliasIsTruncated() {
        String alias = ("a".repeat(60) + '.').repeat(3) + "a".repeat(40);
        String service = alias.replace('a', 's');
        zone.register(instance(service, "i", alias + ".service.consul"));
        zone.register(instance(alias, "i", "[fd00::1]"));

        Response response = zone.query("AAAA", service + ".service.consul");

        assertThat(response.answers()).singleElement().asString().contains("CNAME");
        assertThat(response.truncated()).isTrue();
    }

    @Test
    void malformedQueriesGetFormerr() {
        byte[] good = query("A", ORDERS);

        assertThat(List.of(
                        Arrays.copyOf(good, good.length - 1),
                        withByte(good, 5, 0), // no question
                        withByte(good, 5, 2),
                        withByte(good, 11, 1), // counts a record that is missing
                        withByte(withByte(good, 12, 0xC0), 13, 12), // a name that points to itself
                        query("A", "x".repeat(64) + ".consul"),
                        query("A", "x.".repeat(124) + "consul"),
                        withEdns(withEdns(good, 512, 0), 512, 0)))
                .allSatisfy(wrong -> assertThat(zone.query(wrong).code()).isEqualTo("FORMERR"));
        assertThat(zone.query("A", "x" + "x.".repeat(123) + "consul").code()).isEqualTo("NXDOMAIN");
    }

    @Test
    void updatesTransfersAndOtherClassesAreNotServed() {
        byte[] good = query("A", ORDERS);

        assertThat(zone.query(withByte(good, 2, 5 << 3)).code()).isEqualTo("NOTIMP");
        assertThat(zone.query("AXFR", "consul").code()).isEqualTo("NOTIMP");
        assertThat(zone.query(withByte(good, good.length - 1, 3)).code()).isEqualTo("REFUSED");
    }

    @Test
    void dropsResponsesAndShortMessages() {
        assertThat(zone.send(withByte(query("A", ORDERS), 2, 0x80))).isEmpty();
        assertThat(zone.send(new byte[11])).isEmpty();
        assertThat(zone.counted).containsExactly("OTHER DROPPED", "OTHER DROPPED");
    }

    private static void assertNoRecords(Response response, String code) {
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.answers()).isEmpty();
        assertThat(response.authority()).singleElement().asString().matches("consul. 3 SOA .* 3");
    }
}
