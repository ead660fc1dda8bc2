package io.serviceregistry.client.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the distribution of 600 clients over three fake nodes, in virtual time. */
class NodeRebalancerTest {
    private static final List<String> NODES = List.of("a:1", "b:1", "c:1");
    private static final int CLIENTS = 600;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeNodeTransport nodes = new FakeNodeTransport(scheduler);
    private final List<NodeSelector> clients = new ArrayList<>();
    private final List<String> movedRenewals = new ArrayList<>();

    NodeRebalancerTest() {
        Random random = new Random(ClientTestSeeds.seed());
        NODES.forEach(node -> respond(node, ready(node)));
        for (int i = 0; i < CLIENTS; i++) {
            NodeSelector client = new NodeSelector(NODES, random);
            client.observeHeader("a:1", ready("a:1").getHeader());
            client.prefer(nodeOf(client));
            new NodeRebalancer(client, nodes, scheduler, random, movedRenewals::add).start();
            clients.add(client);
        }
    }

    @Test
    void clientsSpreadOutWithinThreeMinutesOfARollingRestart() {
        for (String node : NODES) {
            scheduler.advance(Duration.ofSeconds(20));
            failOverFrom(node);
        }
        assertThat(clientsOf("c:1")).isZero();
        scheduler.advance(Duration.ofSeconds(181));
        assertThat(NODES)
                .as("seed %s", ClientTestSeeds.seed())
                .allSatisfy(node -> assertThat(clientsOf(node)).isBetween(CLIENTS / 5L, CLIENTS / 2L));
        assertThat(movedRenewals).containsAll(NODES);
    }

    @Test
    void balancedClientsSendNothing() {
        scheduler.advance(Duration.ofMinutes(10));
        assertThat(nodes.sent()).isEmpty();
    }

    @Test
    void clientsAvoidANodeThatIsNotReadyOrBelongsToAnotherCluster() {
        failOverFrom("a:1");
        respond("a:1", ready("a:1").setReady(false));
        scheduler.advance(Duration.ofMinutes(5));
        StatusResponse.Builder foreign = ready("a:1");
        foreign.getHeaderBuilder().setClusterId("other");
        respond("a:1", foreign);
        scheduler.advance(Duration.ofMinutes(5));
        assertThat(clientsOf("a:1")).isZero();
    }

    private void failOverFrom(String node) {
        for (NodeSelector client : clients) {
            client.markFailed(node, scheduler.nowNanos());
            client.markHealthy(node);
            client.preferIfUndecided(nodeOf(client));
        }
    }

    private long clientsOf(String node) {
        return clients.stream().map(this::nodeOf).filter(node::equals).count();
    }

    private String nodeOf(NodeSelector client) {
        return client.pickForReading(Set.of(), scheduler.nowNanos());
    }

    private void respond(String node, StatusResponse.Builder status) {
        nodes.node(node, request -> FakeNodeTransport.response(status.build()));
    }

    private static StatusResponse.Builder ready(String node) {
        return StatusResponse.newBuilder().setReady(true).setHeader(TestResponses.follower(node, "", "", 10));
    }
}
