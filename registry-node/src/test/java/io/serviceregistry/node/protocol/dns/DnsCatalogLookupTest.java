package io.serviceregistry.node.protocol.dns;

import static io.serviceregistry.node.protocol.dns.DnsFixture.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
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

/** Tests that DNS never returns NXDOMAIN if the node's view may be stale or the caller lacks permission. */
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

        zone.apply(new RaiseFeatureLevel(zone.leader.term(), new SetClosed(true).requiredLevel()));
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
