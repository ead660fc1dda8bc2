package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.service.ClusterEvent.Kind;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.tls.TlsStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterDiaryTest {
    private final ManualClock clock = new ManualClock();
    /** The uptime of each other node in milliseconds. A node without an entry does not respond. */
    private final Map<String, Long> uptimes = new HashMap<>(Map.of("n2", 60_000L, "n3", 60_000L));

    private final Set<String> inContact = new HashSet<>();
    private String leader = "n2";
    private long term = 4;
    private List<String> held = List.of();
    private boolean ready = true;

    private final ClusterDiary diary = new ClusterDiary(
            () -> status("n1", 1_000),
            () -> List.of("n2", "n3"),
            inContact::contains,
            (nodeId, timeout) -> uptimes.containsKey(nodeId)
                    ? CompletableFuture.completedFuture(status(nodeId, uptimes.get(nodeId)))
                    : CompletableFuture.failedFuture(new IllegalStateException("away")),
            clock);

    @BeforeEach
    void begin() {
        seconds(2);
    }

    @Test
    void itBeginsWithItsOwnStartAndWhoLeads() {
        assertThat(told()).containsExactlyInAnyOrder("NODE_STARTED n1", "LEADER_ELECTED n2 4");
    }

    @Test
    void aNodeThatMissesASecondIsNotLost() {
        uptimes.remove("n3");
        seconds(ClusterDiary.SILENCES - 1);
        uptimes.put("n3", 70_000L);
        seconds(2);
        assertThat(told()).hasSize(2);
    }

    @Test
    void aNodeIsLostSinceItsFirstSilenceAndComesBack() {
        long since = clock.wallMillis() + 1_000;
        uptimes.remove("n3");
        seconds(60);
        assertThat(diary.events().get(0).wallMillis()).isEqualTo(since);
        uptimes.put("n3", 130_000L);
        seconds(1);
        assertThat(told()).startsWith("NODE_BACK n3", "NODE_LOST n3").hasSize(4);
    }

    @Test
    void aNodeThatHasNotBeenThereYetIsNotLost() {
        ClusterDiary first = new ClusterDiary(
                () -> status("n1", 0),
                () -> List.of("n2"),
                nodeId -> false,
                (nodeId, timeout) -> CompletableFuture.failedFuture(new IllegalStateException("away")),
                clock);
        for (int i = 0; i < 10; i++) {
            first.tick();
        }
        assertThat(first.events()).noneMatch(event -> event.nodeId().equals("n2") && event.kind() == Kind.NODE_LOST);
    }

    @Test
    void aNodeThatWasStartedAgainIsSeenHoweverQuickItWas() {
        uptimes.put("n3", 200L);
        seconds(1);
        assertThat(told()).startsWith("NODE_STARTED n3").hasSize(3);
    }

    @Test
    void aNodeThatRaftHearsIsAskedLessOften() {
        inContact.add("n3");
        uptimes.put("n3", 200L);
        seconds(ClusterDiary.TICKS_IN_CONTACT - 1);
        assertThat(told()).hasSize(2);
        seconds(1);
        assertThat(told()).startsWith("NODE_STARTED n3");
    }

    @Test
    void aNodeIsAskedAsSoonAsRaftMissesIt() {
        inContact.add("n3");
        seconds(2);
        inContact.remove("n3");
        uptimes.remove("n3");
        seconds(ClusterDiary.SILENCES);
        assertThat(told()).startsWith("NODE_LOST n3");
    }

    @Test
    void leadersComeAndGo() {
        leader = "";
        seconds(3);
        leader = "n3";
        term = 6;
        seconds(3);
        assertThat(told()).startsWith("LEADER_ELECTED n3 6", "LEADER_LOST n2 4").hasSize(4);
    }

    @Test
    void holdsOfLongAgoThatAreReadFromTheLogAreNoNews() {
        ready = false;
        held = List.of("default/payments");
        seconds(1);
        assertThat(told()).hasSize(2);
        ready = true;
        seconds(1);
        assertThat(told()).startsWith("HOLD_BEGAN default/payments");
        held = List.of();
        seconds(1);
        assertThat(told()).startsWith("HOLD_ENDED default/payments");
    }

    @Test
    void theOldestAreForgotten() {
        for (int i = 0; i < ClusterDiary.MAX_EVENTS + 5; i++) {
            term++;
            seconds(1);
        }
        assertThat(diary.events()).hasSize(ClusterDiary.MAX_EVENTS);
        assertThat(diary.events().get(0).term()).isEqualTo(term);
    }

    private void seconds(int count) {
        for (int i = 0; i < count; i++) {
            clock.advance(Duration.ofSeconds(1));
            diary.tick();
        }
    }

    private List<String> told() {
        return diary.events().stream()
                .map(event -> event.kind() + " " + event.nodeId() + event.heldService()
                        + (event.term() == 0 ? "" : " " + event.term()))
                .toList();
    }

    private NodeStatus status(String nodeId, long uptimeMillis) {
        return new NodeStatus(
                nodeId,
                Role.FOLLOWER,
                leader,
                new StatePoint(1, 2, 3),
                "1.2.3",
                ready,
                "",
                term,
                0,
                0,
                0,
                0,
                0,
                held,
                uptimeMillis,
                0,
                0,
                StateAgreement.NONE,
                1,
                1,
                TlsStatus.OFF,
                false,
                false);
    }
}
