package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which names get NXDOMAIN if the node's view may be stale or the caller lacks permission. */
class DnsCatalogLookupTest {
    private DnsFixture zone = new DnsFixture(Map.of());

    @Test
    void unreadyNodeReturnsServfail() {
        zone.readiness.notReady(Optional.of("catching up"));

        assertThat(code("orders")).isEqualTo("SERVFAIL");
        assertThat(zone.counted).containsExactly("A SERVFAIL");
    }

    @Test
    void laggingFollowerFindsANewInstance() {
        zone.leader.apply(Fixtures.register(instance("orders", "o", "10.0.0.1").build()));

        assertThat(zone.query("A", "orders.service.consul").data()).containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"0, A OK", "60000, A STALE"})
    void withoutAQuorumServesLocalRecordsButNoNxdomain(long ageMillis, String counted) {
        zone.register(instance("orders", "web/o", "10.0.0.1"));
        zone.ageMillis = ageMillis;
        zone.barrier = budget -> CompletableFuture.failedFuture(new NoQuorumException("cut off"));

        assertThat(code("orders")).isEqualTo("NOERROR");
        assertThat(code("payments")).isEqualTo("SERVFAIL");
        assertThat(zone.counted).containsExactly(counted, "A SERVFAIL");
    }

    @ParameterizedTest
    @CsvSource({
        "api.example.com.service.consul, NXDOMAIN",
        "example.org.service.dc1.consul, NXDOMAIN",
        "www.example.co.uk.service.consul, NXDOMAIN",
        "db.shop.svc.cluster.local.query.consul, NXDOMAIN",
        "api.example.com.node.consul, NXDOMAIN",
        "api.example.com.consul, NXDOMAIN",
        "_ldap._tcp.example.com.service.consul, NXDOMAIN",
        "_ldap._tcp.example.com.consul, NXDOMAIN",
        "orders.service.consul.service.consul, NXDOMAIN",
        "orders.service.consul.node.consul, NXDOMAIN",
        "orders.service.consul.consul, NXDOMAIN",
        "shop.example.com.service.consul, NOERROR",
        "web.example.com.node.consul, NOERROR",
        "canary.shop.example.com.service.consul, SERVFAIL",
        "canary.shop.example.com.query.consul, SERVFAIL",
        "canary.payments.service.consul, SERVFAIL",
        "primary.pg.service.consul, SERVFAIL",
        "v1.2.pg.service.consul, SERVFAIL",
        "com.acme.payments.service.consul, SERVFAIL",
        "io.service.consul, SERVFAIL",
        "orders.service.eu.consul, SERVFAIL",
        "db.node.consul, SERVFAIL"
    })
    void withoutAQuorumOnlyHostNamesFromASearchListGetNxdomain(String name, String code) {
        for (long ageMillis : List.of(0L, 60_000L)) {
            zone = new DnsFixture(Map.of());
            zone.register("orders", "10.0.0.1");
            zone.register(instance("shop.example.com", "web.example.com/s", "10.0.0.2"));
            zone.ageMillis = ageMillis;
            zone.barrier = budget -> CompletableFuture.failedFuture(new NoQuorumException("cut off"));

            assertThat(zone.query("A", name).code()).as("at %d ms", ageMillis).isEqualTo(code);
        }
    }

    @Test
    void laggingFollowerFindsANewServiceThatIsNamedLikeAHost() {
        zone.leader.apply(
                Fixtures.register(instance("api.example.com", "a", "10.0.0.1").build()));

        assertThat(code("api.example.com")).isEqualTo("NOERROR");
    }

    @Test
    void limitsWaitingQueriesWithoutBlockingOthers() {
        zone.register("orders", "10.0.0.1");
        CompletableFuture<CatalogView> confirmed = new CompletableFuture<>();
        zone.barrier = budget -> confirmed;
        List<CompletableFuture<byte[]>> waiting = IntStream.range(0, DnsCatalogLookup.MAX_WAITING)
                .mapToObj(i -> zone.send(DnsClientCodec.query("A", i + ".service.consul"))
                        .orElseThrow())
                .toList();

        assertThat(code("payments")).isEqualTo("SERVFAIL");
        assertThat(code("api.example.com")).isEqualTo("NXDOMAIN");
        assertThat(code("orders")).isEqualTo("NOERROR");

        confirmed.complete(zone.catchUp());
        assertThat(waiting).allMatch(answer -> zone.awaitResponse(answer).code().equals("NXDOMAIN"));
        assertThat(code("payments")).isEqualTo("NXDOMAIN");
    }

    @Test
    void accessControlHidesServicesThatAnonymousMayNotDiscover() {
        zone.register("Orders", "10.0.0.1");
        zone.register(instance("vault", "safe/v", "10.0.0.2"));
        assertThat(code("vault")).isEqualTo("NOERROR");

        zone.applyAsOperator(new SetClosed(true));
        assertThat(code("orders")).isEqualTo("REFUSED");

        zone.applyAsOperator(new SetGrant(
                CallerIdentity.ANONYMOUS,
                List.of(
                        AuthFixtures.rule(AccessVerb.DISCOVER, "Orders"),
                        AuthFixtures.rule(AccessVerb.DISCOVER, "payments")),
                null,
                null,
                ""));
        assertThat(code("orders")).isEqualTo("NOERROR");
        assertThat(code("payments")).isEqualTo("NXDOMAIN");
        assertThat(code("vault")).isEqualTo("REFUSED");
        assertThat(code("absent")).isEqualTo("REFUSED");
        assertThat(code("api.example.com")).isEqualTo("NXDOMAIN");
        assertThat(zone.query("A", "safe.node.consul").answers()).isEmpty();
    }

    @Test
    void rateLimitsEachSender() {
        zone = new DnsFixture(Map.of("REGISTRY_BUDGET_READS", "1"));
        zone.register("orders", "10.0.0.1");

        assertThat(List.of(code("orders"), code("orders"))).containsExactly("NOERROR", "REFUSED");
    }

    private String code(String service) {
        return zone.query("A", service + ".service.consul").code();
    }
}
