package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName.Kind;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Team;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lists what each form of name returns if {@code anonymous}, the only caller of DNS, may discover one service. A kind of name that is
 * missing from the table fails the build.
 */
class DnsAuthorizationTest {
    /** Columns: the kind of name, a query, and its response code for another service.  */
    private static final String TABLE = """
            TAG_AND_SERVICE A   $service.service.consul           REFUSED
            TAG_AND_SERVICE SRV $service.service.consul           REFUSED
            TAG_AND_SERVICE ANY $service.service.consul           REFUSED
            TAG_AND_SERVICE A   shared.$service.service.consul    REFUSED
            TAG_AND_SERVICE A   $service.service.west.consul      REFUSED
            TAG_AND_SERVICE A   $service.query.consul             REFUSED
            SERVICE         SRV _$service._tcp.service.consul     REFUSED
            SERVICE         SRV _$service._shared.service.consul  REFUSED
            NODE            A   $label.node.consul                NXDOMAIN
            NODE            A   $label.node.west.consul           NXDOMAIN
            REVERSE         PTR $octet.0.0.10.in-addr.arpa        REFUSED
            """;

    private final DnsFixture zone = new DnsFixture(Map.of());
    private final Team own = Team.own();
    private final List<Team> others = Team.others();

    @BeforeEach
    void register() {
        int octet = 1;
        for (Team team : List.of(own, others.get(0), others.get(1))) {
            team.set("octet", octet++);
            InstanceSpec.Builder instance = InstanceSpec.builder(
                            new InstanceKey(team.service(), team.expand("$label/i")))
                    .endpoints(List.of(new Endpoint("", team.expand("http://10.0.0.$octet:80"))))
                    .tags(List.of("shared"));
            zone.register(instance);
            zone.federation.add("west").register(instance);
        }
        zone.applyAsOperator(new SetClosed(true));
    }

    static Stream<String> table() {
        return TABLE.lines();
    }

    @Test
    void everyKindOfNameInTheCatalogIsInTheTable() {
        assertThat(table().map(row -> Kind.valueOf(row.split(" +", 2)[0])))
                .hasSameElementsAs(
                        EnumSet.complementOf(EnumSet.of(Kind.APEX, Kind.BRANCH, Kind.ADDRESS, Kind.NOTHING)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void resolvesOnlyTheNamesOfThePermittedService(String line) {
        String[] row = line.split(" +", 4);
        String ownName = own.expand(row[2]);
        String otherName = others.get(1).expand(row[2]);
        // These queries also fill the caches.
        allowAnonymous("*");
        assertThat(zone.query(row[1], otherName).answers()).isNotEmpty();
        List<String> unfiltered = zone.query(row[1], ownName).answers();

        allowAnonymous(Team.OWN);

        assertThat(zone.query(row[1], ownName).answers()).isNotEmpty().hasSameElementsAs(unfiltered);
        assertThat(zone.query(row[1], ownName).toString())
                .doesNotContainPattern(Team.FOREIGN)
                .doesNotContain("10.0.0.2", "10.0.0.3");
        assertThat(zone.query(row[1], otherName).code()).isEqualTo(row[3]);
        assertThat(zone.query(row[1], otherName).answers()).isEmpty();
        String otherNamespace = others.get(0).expand(row[2]);
        if (!otherNamespace.equals(ownName)) {
            assertThat(zone.query(row[1], otherNamespace).answers()).isEmpty();
        }
    }

    private void allowAnonymous(String service) {
        zone.applyAsOperator(new SetGrant(
                CallerIdentity.ANONYMOUS, List.of(AuthFixtures.rule(AccessVerb.DISCOVER, service)), null, null, ""));
    }
}
