package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderReachabilityMonitorTest {
    private final ManualPeers peers = new ManualPeers();
    private final List<String> transfers = new ArrayList<>();
    private LeaderReachabilityMonitor monitor = leaderOf("n1", "n2", "n3");

    @Test
    void transfersOnceToAFollowerThatRespondsButNeverCalls() {
        tick(10, Set.of(), Set.of("n3"));

        assertThat(transfers).containsExactly("n3");
    }

    @Test
    void transfersAfterFourResponsesWithoutACall() {
        tick(1, Set.of(), Set.of()); // a new follower counts as having called
        tick(LeaderReachabilityMonitor.BLOCKED_TICKS, Set.of(), Set.of("n2"));
        assertThat(transfers).isEmpty();

        tick(1, Set.of(), Set.of("n2"));

        assertThat(transfers).containsExactly("n2");
    }

    @Test
    void retriesSoonAgainAfterAQuietPeriod() {
        tick(100, Set.of(), Set.of("n2"));
        tick(2 * LeaderReachabilityMonitor.RETRY_TICKS, Set.of("n2"), Set.of("n2"));
        transfers.clear();

        tick(
                LeaderReachabilityMonitor.BLOCKED_TICKS + 1 + LeaderReachabilityMonitor.FIRST_RETRY_TICKS,
                Set.of(),
                Set.of("n2"));

        assertThat(transfers).containsExactly("n2", "n2");
    }

    @Test
    void triesTheBlockedFollowersInTurnAtGrowingIntervals() {
        tick(11, Set.of(), Set.of("n2", "n3"));
        assertThat(transfers).containsExactly("n2", "n3");

        tick(10 + 20 + 30 + 29, Set.of(), Set.of("n2", "n3"));
        assertThat(transfers).containsExactly("n2", "n3", "n2", "n3", "n2");
    }

    @Test
    void keepsLeadershipWhileAMajorityReachesTheLeader() {
        tick(100, Set.of("n2"), Set.of("n2", "n3"));

        assertThat(transfers).isEmpty();
    }

    @Test
    void transfersNeitherToItselfNorToANodeInAnotherTerm() {
        for (int i = 0; i < 20; i++) {
            monitor.tick();
            peers.terms()
                    .forEach(request ->
                            request.response().complete(request.nodeId().equals("n1") ? 3L : 2L));
        }

        assertThat(transfers).isEmpty();
    }

    @Test
    void keepsLeadershipIfTheFollowersAreSlowInBothDirections() {
        for (int round = 0; round < 20; round++) {
            tick(LeaderReachabilityMonitor.BLOCKED_TICKS - 1, Set.of(), Set.of("n2", "n3"));
            tick(1, Set.of(), Set.of());
        }

        assertThat(transfers).isEmpty();
    }

    @Test
    void halfOfAnEvenNumberOfVotersIsNoMajority() {
        monitor = leaderOf("n1", "n2", "n3", "n4");

        tick(10, Set.of("n2"), Set.of("n2", "n3"));

        assertThat(transfers).containsExactly("n3");
    }

    private LeaderReachabilityMonitor leaderOf(String... voters) {
        return new LeaderReachabilityMonitor(
                new ManualConsensus("n1", voters).becomeLeader(3), peers, (target, timeout) -> {
                    transfers.add(target.orElseThrow());
                    return CompletableFuture.completedFuture(null);
                });
    }

    private void tick(int count, Set<String> calling, Set<String> responding) {
        for (int i = 0; i < count; i++) {
            calling.forEach(monitor::onCall);
            monitor.tick();
            peers.terms().stream()
                    .filter(request -> responding.contains(request.nodeId()))
                    .forEach(request -> request.response().complete(3L));
        }
    }
}
