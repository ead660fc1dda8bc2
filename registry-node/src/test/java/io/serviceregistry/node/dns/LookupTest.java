package io.serviceregistry.node.dns;

import static io.serviceregistry.node.dns.TestedZone.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that DNS never returns NXDOMAIN if the node's view may be stale or the caller lacks permission. */
class LookupTest {
    private TestedZone zone = new TestedZone(Map.of());

    @Test
    void nodeThatHasNotCaughtUpFails() {
        zone.readiness.notReady(Optional.of("catching up"));

        assertThat(code("orders")).isEqualTo("SERVFAIL");
        assertThat(zone.counted).containsExactly("A SERVFAIL");
    }

    @Test
    void followerFindsWhatOnlyTheLeaderKnowsYet() {
        zone.leader.apply(Fixtures.register(instance("orders", "o", "10.0.0.1").build()));

        assertThat(zone.ask("A", "orders.service.consul").data()).containsExactly("10.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"0, A OK", "60000, A STALE"})
    void withoutAMajorityWhatIsKnownIsAnsweredAndNothingIsDenied(long ageMillis, String counted) {
        zone.register(instance("orders", "web/o", "10.0.0.1"));
        zone.ageMillis = ageMillis;
        zone.barrier = budget -> CompletableFuture.failedFuture(new NoQuorumException("cut off"));

        assertThat(code("orders")).isEqualTo("NOERROR");
        assertThat(code("payments")).isEqualTo("SERVFAIL");
        assertThat(zone.counted).containsExactly(counted, "A SERVFAIL");
    }

    @Test
    void onlySoManyWaitForTheLeaderAndTheyHoldUpNobody() {
        zone.register("orders", "10.0.0.1");
        CompletableFuture<CatalogView> confirmed = new CompletableFuture<>();
        zone.barrier = budget -> confirmed;
        List<CompletableFuture<byte[]>> waiting = IntStream.range(0, Lookup.MAX_WAITING)
                .mapToObj(i ->
                        zone.send(Messages.question("A", i + ".service.consul")).orElseThrow())
                .toList();

        assertThat(code("payments")).isEqualTo("SERVFAIL");
        assertThat(code("orders")).isEqualTo("NOERROR");

        confirmed.complete(zone.catchUp());
        assertThat(waiting).allMatch(answer -> zone.answer(answer).code().equals("NXDOMAIN"));
        assertThat(code("payments")).isEqualTo("NXDOMAIN");
    }

    @Test
    void closedRegistryShowsWhatAnonymousMayDiscoverAndNoSignOfTheRest() {
        zone.register("Orders", "10.0.0.1");
        zone.register(instance("vault", "safe/v", "10.0.0.2"));
        assertThat(code("vault")).isEqualTo("NOERROR");

        zone.apply(new RaiseFeatureLevel(zone.leader.term(), new SetClosed(true).requiredLevel()));
        zone.operate(new SetClosed(true));
        assertThat(code("orders")).isEqualTo("REFUSED");

        zone.operate(new SetGrant(
                Identity.ANONYMOUS,
                List.of(Gates.rule(Verb.DISCOVER, "Orders"), Gates.rule(Verb.DISCOVER, "payments")),
                null,
                null,
                ""));
        assertThat(code("orders")).isEqualTo("NOERROR");
        assertThat(code("payments")).isEqualTo("NXDOMAIN");
        assertThat(code("vault")).isEqualTo("REFUSED");
        assertThat(code("absent")).isEqualTo("REFUSED");
        assertThat(zone.ask("A", "safe.node.consul").answers()).isEmpty();
    }

    @Test
    void senderHasABudget() {
        zone = new TestedZone(Map.of("REGISTRY_BUDGET_READS", "1"));
        zone.register("orders", "10.0.0.1");

        assertThat(List.of(code("orders"), code("orders"))).containsExactly("NOERROR", "REFUSED");
    }

    private String code(String service) {
        return zone.ask("A", service + ".service.consul").code();
    }
}
