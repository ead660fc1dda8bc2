package io.serviceregistry.client.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.FakeNodeTransport.Reply;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests the search for another node behind a load balancer, in virtual time. */
class ConnectionReplacerTest {

    private static final String ADDRESS = "balancer:1";

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeNodeTransport connection = new FakeNodeTransport(scheduler);
    private final NodeSelector selector = new NodeSelector(List.of(ADDRESS), new Random(ClientTestSeeds.seed()));

    /** For each new connection, the decision about the status of its node. */
    private final List<Predicate<StatusResponse>> dialed = new ArrayList<>();

    private boolean hasConnected = true;

    private final ConnectionReplacer replacer = new ConnectionReplacer(
            selector,
            connection,
            (address, timeoutNanos, isBetter) -> dialed.add(isBetter),
            () -> hasConnected,
            scheduler,
            new Random(ClientTestSeeds.seed()));

    @Test
    void onlyTheFirstConnectionToAnotherReadyNodeIsUsed() {
        fail(FakeNodeTransport.response(status("n1", false)), Duration.ofSeconds(4));

        assertThat(dialed).hasSize(4);
        assertThat(dialed.get(0).test(status("n2", false))).isFalse();
        assertThat(dialed.get(1).test(status("n1", true))).isFalse();
        assertThat(dialed.get(2).test(status("n2", true))).isTrue();
        assertThat(dialed.get(3).test(status("n3", true))).isFalse();
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(dialed).hasSize(4);
    }

    @Test
    void aHungNodeIsLeftAfterOneSecond() {
        fail(new Reply.NoResponse(), Duration.ofMillis(1_100));

        assertThat(dialed).singleElement().matches(isBetter -> isBetter.test(status("n2", true)));
    }

    @Test
    void aClientThatHasNeverConnectedWaitsForEachHandshake() {
        hasConnected = false;

        fail(new Reply.NoResponse(), Duration.ofSeconds(3));
        assertThat(dialed).isEmpty();

        scheduler.advance(Duration.ofSeconds(6));
        assertThat(dialed).hasSize(1);

        scheduler.advance(Duration.ofSeconds(8));
        assertThat(dialed).hasSize(2);
    }

    @Test
    void aSlowNodeKeepsItsClientIfItRespondsFirst() {
        fail(new Reply.After(Duration.ofMillis(1_200), status("n1", true)), Duration.ofMinutes(1));

        assertThat(dialed).singleElement().matches(isBetter -> !isBetter.test(status("n2", true)));
    }

    @Test
    void aReadyNodeOrAFailedConnectionCausesNoNewConnection() {
        fail(FakeNodeTransport.response(status("n1", true)), Duration.ofMinutes(1));
        fail(new Reply.ConnectionRefused(), Duration.ofMinutes(1));

        assertThat(connection.sent()).hasSize(2);
        assertThat(dialed).isEmpty();
    }

    @Test
    void connectionsBecomeRareWithoutAQuorumHoweverManyCallsFail() {
        for (int i = 0; i < 600; i++) {
            fail(FakeNodeTransport.response(status("n1", false)), Duration.ofMillis(100));
        }

        assertThat(dialed).hasSizeBetween(10, 12);
    }

    @Test
    void aClientWithSeveralAddressesDoesNotSearch() {
        selector.setRing(List.of(ADDRESS, "other:1"));

        fail(new Reply.NoResponse(), Duration.ofMinutes(1));

        assertThat(connection.sent()).isEmpty();
    }

    @Test
    void aReplicaKeepsItsClientWhileTheVotersHaveNoQuorumUnlessItHangs() {
        fail(
                FakeNodeTransport.response(status("replica:r1", false).toBuilder()
                        .setAwaitsQuorum(true)
                        .build()),
                Duration.ofMinutes(1));
        assertThat(dialed).isEmpty();

        fail(new Reply.NoResponse(), Duration.ofMinutes(1));
        assertThat(dialed).isNotEmpty();
    }

    private void fail(Reply status, Duration wait) {
        connection.node(ADDRESS, request -> status);
        replacer.onFailure();
        scheduler.advance(wait);
    }

    private static StatusResponse status(String node, boolean ready) {
        return StatusResponse.newBuilder()
                .setReady(ready)
                .setHeader(TestResponses.follower(node, "", "", 10))
                .build();
    }
}
