package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that, with access control enforced, a registrant cannot take over a tag name or a node name in DNS. */
class AliasPermissionsTest {
    private final DnsFixture zone = new DnsFixture(Map.of());

    @BeforeEach
    void enforce() {
        zone.applyAsOperator(new SetClosed(true));
        zone.applyAsOperator(new SetGrant(
                CallerIdentity.ANONYMOUS, List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "*")), null, null, ""));
    }

    @Test
    void aServiceDoesNotShadowATagOfAnotherTeam() {
        allow("alpha", "alpha*");
        register(instance("payments", "p", "10.0.0.1").tags(List.of("alpha", "alpha.v2")));
        Stream.of("alpha.payments", "alpha.v2.PAYMENTS", "alpha-unused.payments", "alpha.own")
                .forEach(service -> register(instance(service, "x", "10.6.6.6")));

        assertThat(addresses("alpha.payments.service")).containsExactly("10.0.0.1");
        assertThat(addresses("alpha.v2.payments.service")).containsExactly("10.0.0.1");
        assertThat(addresses("alpha-unused.payments.service")).isEmpty();
        assertThat(addresses("alpha.own.service")).containsExactly("10.6.6.6");
        assertThat(addresses("_alpha.payments._tcp.service")).containsExactly("10.6.6.6");

        zone.applyAsOperator(new RevokeGrant("token:alpha"));
        assertThat(addresses("alpha.payments.service")).containsExactly("10.0.0.1");

        allow("alpha", "alpha*", "payments");
        assertThat(addresses("alpha.payments.service")).containsExactly("10.6.6.6");
    }

    @Test
    void theLocalGrantsDecideTheNamesOfAMirror() {
        allow("alpha", "alpha*");
        zone.federation
                .add("west")
                .register(instance("payments", "p", "10.1.0.1").tags(List.of("alpha")))
                .register(instance("alpha.payments", "x", "10.6.6.6"));
        assertThat(addresses("alpha.payments.service.west")).containsExactly("10.1.0.1");
        assertThat(addresses("alpha.payments.query")).containsExactly("10.1.0.1");

        allow("alpha", "alpha*", "payments");
        assertThat(addresses("alpha.payments.service.west")).containsExactly("10.6.6.6");

        zone.applyAsOperator(new SetGrant(
                CallerIdentity.ANONYMOUS, List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "web")), null, null, ""));
        assertThat(zone.query("A", "payments.service.west.consul").code()).isEqualTo("REFUSED");
        assertThat(zone.query("A", "payments.query.consul").code()).isEqualTo("REFUSED");
    }

    @Test
    void aTagDoesNotShadowAServiceOfAnotherTeam() {
        allow("billing", "billing");
        register(instance("eu.billing", "e", "10.0.0.1"));
        register(instance("billing", "x", "10.6.6.6").tags(List.of("eu", "us")));
        allow("us", "us.billing");
        register(instance("us.billing", "u", "10.0.0.2"));

        assertThat(addresses("eu.billing.service")).containsExactly("10.0.0.1");
        assertThat(addresses("us.billing.service")).containsExactly("10.0.0.2");
    }

    @Test
    void anInstanceIdClaimsANodeNameOnlyWithThePermissionForIt() {
        allow("alpha", "alpha-*");
        allow("db", "postgres", "db-1");
        Stream.of("DB-1/x", "unused/x", "alpha-1/x").forEach(id -> register(instance("alpha-x", id, "10.6.6.6")));
        register(instance("postgres", "db-1/p", "10.0.0.1"));

        assertThat(addresses("db-1.node")).containsExactly("10.0.0.1");
        assertThat(addresses("unused.node")).isEmpty();
        assertThat(addresses("alpha-1.node")).isEmpty();
        zone.applyAsOperator(AuthFixtures.grant(
                "alpha",
                AuthFixtures.rule(AccessVerb.REGISTER, "alpha-*"),
                new AccessRule(List.of(AccessVerb.REGISTER), AccessRule.NODES, "alpha-*")));
        assertThat(addresses("alpha-1.node")).containsExactly("10.6.6.6");
    }

    @Test
    void aNodeResolvesToTheAddressRegisteredThroughConsul() {
        String document = "{\"node\": {\"name\": \"db\", \"address\": \"%s\", \"guest\": %s}, \"service\": {}}";
        register(instance("other", "db/x", "10.6.6.5"));
        register(instance("guest", "db/x", "10.6.6.6")
                .origin(new ProtocolSpecificData("consul", document.formatted("10.6.6.6", true))));
        register(instance("postgres", "db/p", "172.17.0.5")
                .origin(new ProtocolSpecificData("consul", document.formatted("10.0.0.1", false))));

        assertThat(addresses("db.node")).containsExactly("10.0.0.1");
    }

    private void allow(String token, String... services) {
        zone.applyAsOperator(AuthFixtures.grant(
                token,
                Stream.of(services)
                        .map(name -> AuthFixtures.rule(AccessVerb.REGISTER, name))
                        .toArray(AccessRule[]::new)));
    }

    private void register(InstanceSpec.Builder instance) {
        zone.applyAsOperator(Fixtures.register(instance.build()));
    }

    private List<String> addresses(String name) {
        return zone.query("A", name + ".consul").data();
    }
}
