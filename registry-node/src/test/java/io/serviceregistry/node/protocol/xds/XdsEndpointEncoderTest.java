package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.TestXdsClient.addresses;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.RevisionAndTime;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class XdsEndpointEncoderTest {
    private static final RevisionAndTime NOW = new RevisionAndTime(1, 1);

    private final XdsCounters counters = new XdsCounters(new ManualClock());
    private final XdsEndpointEncoder encoder = new XdsEndpointEncoder(counters);

    @Test
    void listsEachIpAddressOnceHoweverItIsSpelled() {
        JsonNode assignment = encode(
                "orders",
                live(at("http://10.0.0.1")),
                live(at("grpc://user@10.0.0.1:80/path")),
                live(at("http://[::ffff:10.0.0.1]:80")),
                live(at("http://[FD00::1]:80")),
                live(at("http://[fd00:0::0001]:80")),
                live(at("http://orders.example:80")),
                live(at("http://010.0.0.1:80")),
                live(at("http://[fe80::1%25eth0]:80")),
                live(at("http://10.0.0.2").endpoints(List.of())));

        assertThat(addresses(assignment)).containsExactly("10.0.0.1:80", "fd00:0:0:0:0:0:0:1:80");
        assertThat(counters.omissions(XdsOmission.DUPLICATE_ADDRESS)).isEqualTo(3);
        assertThat(counters.omissions(XdsOmission.NO_IP_ADDRESS)).isEqualTo(3);
        assertThat(counters.omissions(XdsOmission.NO_ENDPOINT)).isEqualTo(1);
    }

    @Test
    void usesTheNamedEndpointOrElseIpOrElseTheFirst() {
        Endpoint admin = new Endpoint("admin", "http://10.0.0.1:9000");
        InstanceView eureka = live(at("").endpoints(List.of(
                new Endpoint("http", "http://host:80"), admin, new Endpoint("ip", "http://10.0.0.1:80"))));
        InstanceView plain = live(at("http://10.0.0.2:80"));

        assertThat(addresses(encode("orders", eureka, plain))).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        assertThat(addresses(encode("orders~endpoint=admin", eureka, plain))).containsExactly("10.0.0.1:9000");
    }

    @Test
    void anUnhealthyInstanceIsNotListedAndHidesNoOther() {
        assertThat(addresses(encode(
                        "orders",
                        live(at("http://10.0.0.1").status(DeclaredInstanceStatus.DRAINING)),
                        live(at("http://10.0.0.1")),
                        live(at("http://10.0.0.2").status(DeclaredInstanceStatus.DOWN)),
                        expired(at("http://10.0.0.3"), false))))
                .containsExactly("10.0.0.1:80");
    }

    @Test
    void aLocalityHasTheInstancesOfOneZoneAndWeight() {
        assertThat(localities(encode(
                        "orders",
                        live(host(1, "a", 100)),
                        live(host(2, "a", 300)),
                        live(host(3, "a", 100)),
                        live(host(4, "", 100)))))
                .containsExactly("0 /weight-100 100", "0 a/weight-100 200", "0 a/weight-300 300");
    }

    @Test
    void prioritiesAreTheOwnZoneThenOtherZonesThenPreservedInstancesWithoutGaps() {
        InstanceView own = live(host(1, "own", 1));
        InstanceView other = live(host(2, "b", 1));
        InstanceView preserved = expired(host(3, "own", 1), true);

        assertThat(localities(encode("orders~near", preserved, other, own)))
                .containsExactly("0 own/weight-1 1", "1 b/weight-1 1", "2 own/weight-1-preserved 1");
        assertThat(localities(encode("orders~near", preserved, other)))
                .containsExactly("0 b/weight-1 1", "1 own/weight-1-preserved 1");
        assertThat(localities(encode("orders~near", preserved))).containsExactly("0 own/weight-1-preserved 1");
        for (String name : List.of("orders", "orders~near=2")) {
            assertThat(localities(encode(name, other, own))).containsExactly("0 b/weight-1 1", "0 own/weight-1 1");
        }
    }

    @Test
    void expiredInstancesInTheOwnZoneDoNotPrecedeALiveOne() {
        InstanceView[] mostlyExpired = IntStream.rangeClosed(1, 5)
                .mapToObj(i -> i == 5 ? live(host(i, "b", 1)) : expired(host(i, "own", 1), true))
                .toArray(InstanceView[]::new);

        assertThat(localities(encode("orders~near", mostlyExpired)))
                .containsExactly("0 b/weight-1 1", "1 own/weight-1-preserved 4");
    }

    @Test
    void aLiveInstanceWinsAnAddressFromAPreservedOne() {
        assertThat(localities(encode("orders", expired(host(1, "a", 1), true), live(host(1, "a", 2)))))
                .containsExactly("0 a/weight-2 2");
    }

    @Test
    void eachClusterHasPrioritiesOfItsOwnAndPrefersTheClientsZone() {
        JsonNode assignment = encode(
                "orders~failover~near",
                List.of(
                        group("east", live(host(1, "b", 1)), live(host(2, "own", 1))),
                        group("west", live(host(3, "b", 1)), live(host(4, "own", 1))),
                        group("east", expired(host(5, "own", 1), true))));

        assertThat(assignment.findValuesAsText("region")).containsExactly("east", "east", "west", "west", "east");
        assertThat(localities(assignment))
                .containsExactly(
                        "0 own/weight-1 1",
                        "1 b/weight-1 1",
                        "2 own/weight-1 1",
                        "3 b/weight-1 1",
                        "4 own/weight-1-preserved 1");
    }

    @Test
    void aClusterWithoutAUsableAddressOfItsOwnLeavesNoGapInThePriorities() {
        JsonNode assignment = encode(
                "orders~failover",
                List.of(
                        group("south", live(at("http://orders.example"))),
                        group("east", live(host(1, "a", 1))),
                        group("west", live(host(1, "b", 1))),
                        group("north", live(host(1, "c", 1)), live(host(2, "c", 1)))));

        assertThat(addresses(assignment)).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        assertThat(localities(assignment)).containsExactly("0 a/weight-1 1", "1 c/weight-1 1");
    }

    @Test
    void aLocalityKeepsItsNameWhenOtherClustersChangeOrItsMirrorBecomesStale() {
        List<InstanceView> west = List.of(live(host(0, "a", 7)));
        InstanceView[] manyWeights = IntStream.rangeClosed(1, 20)
                .mapToObj(i -> live(host(i, "a", i)))
                .toArray(InstanceView[]::new);

        JsonNode fresh = encode("orders~failover", List.of(new Group("west", false, west)))
                .at("/endpoints/0");
        JsonNode all = encode("orders~failover", List.of(group("east", manyWeights), new Group("west", true, west)))
                .get("endpoints");
        JsonNode stale = all.get(all.size() - 1);

        assertThat(stale.get("locality")).isEqualTo(fresh.get("locality"));
        assertThat(stale.at("/metadata/filter_metadata/io.serviceregistry/stale")
                        .asBoolean())
                .isTrue();
        assertThat(fresh.has("metadata")).isFalse();
    }

    @Test
    void manyWeightsShareFewLocalities() {
        JsonNode assignment = encode(
                "orders",
                IntStream.rangeClosed(1, 100)
                        .mapToObj(i -> live(host(i, "a", 100 + i)))
                        .toArray(InstanceView[]::new));

        assertThat(localities(assignment)).hasSize(XdsEndpointEncoder.MAX_WEIGHT_CLASSES);
        assertThat(totalWeight(assignment)).isEqualTo(100 * 100 + 5_050);
    }

    @Test
    void weightsAreScaledToFitASignedInteger() {
        List<InstanceView> instances = new ArrayList<>(List.of(live(host(0, "a", 1))));
        IntStream.rangeClosed(1, 2_200).forEach(i -> instances.add(live(host(i, "a", 1_000_000))));

        assertThat(localities(encode("orders", instances.toArray(InstanceView[]::new))))
                .containsExactly("0 a/weight-1 1", "0 a/weight-1000000 1100000000");
    }

    @Test
    void anAssignmentStaysBelowTheMessageLimitOfClients() {
        String zone = "z".repeat(58);
        List<InstanceView> instances = IntStream.range(0, 36_000)
                .mapToObj(i -> live(host(i, zone + i, 1)))
                .toList();

        XdsResource resource = encoder.encode(
                XdsResourceName.parse("orders", "default"),
                "",
                false,
                List.of(new Group("", false, instances).withMembers("")));

        assertThat(resource.bytes().size()).isBetween(3_900_000, 4_001_000);
        assertThat(counters.omissions(XdsOmission.TOO_MANY_INSTANCES)).isPositive();
    }

    @Test
    void patchedMembersEqualRebuiltOnes() {
        XdsResourceName name = XdsResourceName.parse("a", "default");
        SeededProperty.check(XdsEndpointEncoderTest.class, 4, seed -> {
            XdsMemberCache cache = new XdsMemberCache(1 << 20);
            RandomCatalogViews.forEach(
                    seed,
                    view -> assertThat(cache.of("", view, name))
                            .isEqualTo(new Group("", false, view.instancesOf(name.service()))
                                    .withMembers("")
                                    .members()));
        });
    }

    private record Group(String region, boolean stale, List<InstanceView> instances) {
        XdsEndpointEncoder.Group withMembers(String endpoint) {
            return new XdsEndpointEncoder.Group(
                    region,
                    stale,
                    instances.stream()
                            .flatMap(instance -> XdsMember.of(instance, endpoint).stream())
                            .toList());
        }
    }

    private JsonNode encode(String name, InstanceView... instances) {
        return encode(name, List.of(group("", instances)));
    }

    private static Group group(String region, InstanceView... instances) {
        return new Group(region, false, List.of(instances));
    }

    private JsonNode encode(String name, List<Group> groups) {
        XdsResourceName parsed = XdsResourceName.parse(name, "default");
        XdsResource resource = encoder.encode(
                parsed,
                "own",
                false,
                groups.stream()
                        .map(group -> group.withMembers(parsed.endpoint()))
                        .toList());
        return EnvoySchema.response(resource.bytes()).at("/resources/0");
    }

    /** Returns the priority, zone, sub-zone and weight of each locality. */
    private static List<String> localities(JsonNode assignment) {
        List<String> localities = new ArrayList<>();
        for (JsonNode group : assignment.path("endpoints")) {
            localities.add("%d %s/%s %d"
                    .formatted(
                            group.path("priority").asInt(),
                            group.at("/locality/zone").asText(),
                            group.at("/locality/sub_zone").asText(),
                            group.get("load_balancing_weight").asLong()));
            assertThat(totalWeight(group.get("lb_endpoints")))
                    .as("the sum of the weights that Envoy uses")
                    .isEqualTo(group.get("load_balancing_weight").asLong());
        }
        return localities;
    }

    private static long totalWeight(JsonNode json) {
        return json.findParents("health_status").stream()
                .mapToLong(endpoint -> endpoint.get("load_balancing_weight").asLong())
                .sum();
    }

    private static InstanceSpec.Builder at(String uri) {
        return InstanceSpec.builder(Fixtures.key("orders/i")).endpoints(List.of(new Endpoint("", uri)));
    }

    private static InstanceSpec.Builder host(int number, String zone, int weight) {
        return at("http://10.0." + number / 256 + '.' + number % 256).zone(zone).weight(weight);
    }

    private static InstanceView live(InstanceSpec.Builder spec) {
        return new InstanceView(Instance.registered(spec.build(), 1, NOW, ChangeReason.REGISTERED), null, false);
    }

    private static InstanceView expired(InstanceSpec.Builder spec, boolean preserved) {
        return new InstanceView(live(spec).instance().expired(NOW), null, preserved);
    }
}
