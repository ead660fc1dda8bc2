package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.cluster.ClusterEvent.Kind;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterEventLogTest {
    private final ManualClock clock = new ManualClock();
    /** The uptime of each other node in milliseconds. A node without an entry does not respond. */
    private final Map<String, Long> uptimes = new HashMap<>(Map.of("n2", 60_000L, "n3", 60_000L));

    private final Set<String> inContact = new HashSet<>();
    private String leader = "n2";
    private long term = 4;
    private List<String> held = List.of();
    private long registryMillis = 3;
    private boolean ready = true;
    private Exception cause = new ConnectException("connection timed out");

    private final ClusterEventLog eventLog = new ClusterEventLog(
            () -> status("n1", 1_000),
            () -> List.of("n2", "n3"),
            inContact::contains,
            (nodeId, timeout) -> uptimes.containsKey(nodeId)
                    ? CompletableFuture.completedFuture(status(nodeId, uptimes.get(nodeId)))
                    : CompletableFuture.failedFuture(new IllegalStateException("away", this.cause)),
            clock);

    @BeforeEach
    void setUp() {
        advanceSeconds(2);
    }

    @Test
    void recordsItsOwnStartAndTheLeaderFirst() {
        assertThat(eventTexts()).containsExactly("LEADER_ELECTED n2 4", "NODE_STARTED n1");
    }

    @Test
    void anAnnouncedStopIsNoLossButALaterCrashIs() {
        eventLog.onStopping("n3");
        advanceSeconds(2);
        uptimes.remove("n3");
        advanceSeconds(100);
        uptimes.put("n3", 70_000L);
        advanceSeconds(1);
        assertThat(eventTexts())
                .containsOnlyOnce("NODE_STOPPED n3", "NODE_STARTED n3")
                .hasSize(4);

        uptimes.remove("n3");
        advanceSeconds(ClusterEventLog.MAX_FAILED_POLLS);
        assertThat(eventTexts()).contains("NODE_LOST n3");
    }

    @Test
    void silentMembersMayHaveAQuorumButNotWithOneThatHasNoLeader() {
        uptimes.remove("n3");
        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isTrue();

        leader = "";
        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isFalse();

        uptimes.remove("n2");
        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isTrue();
    }

    @Test
    void membersBehindARejectingFirewallMayHaveAQuorum() {
        uptimes.clear();
        cause = RealSocketErrors.refusedConnection();
        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isTrue();
    }

    @Test
    void refusalsConfirmAnExitUntilAnotherNodeIsReady() {
        eventLog.onOrderlyClose("n3");
        uptimes.clear();
        cause = RealSocketErrors.refusedConnection();
        advanceSeconds(600);
        assertThat(eventLog.othersMayHaveQuorum()).isFalse();

        eventLog.onQuorumElsewhere();
        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isTrue();
    }

    @Test
    void aSilentMemberThatHasAnnouncedItsShutdownIsPartOfNoQuorumForTwoMinutes() {
        advanceSeconds(1);
        eventLog.onStopping("n3");
        advanceSeconds(1);
        uptimes.clear();
        advanceSeconds(119);
        assertThat(eventLog.othersMayHaveQuorum()).isFalse();

        advanceSeconds(1);
        assertThat(eventLog.othersMayHaveQuorum()).isTrue();
    }

    @Test
    void toleratesMissedPollsBelowTheLimit() {
        uptimes.remove("n3");
        advanceSeconds(ClusterEventLog.MAX_FAILED_POLLS - 1);
        uptimes.put("n3", 70_000L);
        advanceSeconds(2);
        assertThat(eventTexts()).hasSize(2);
    }

    @Test
    void recordsLossAtTheFirstFailedPollAndThenRecovery() {
        long since = clock.wallMillis() + 1_000;
        uptimes.remove("n3");
        advanceSeconds(60);
        assertThat(eventLog.events().get(0).wallMillis()).isEqualTo(since);
        uptimes.put("n3", 130_000L);
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("NODE_BACK n3", "NODE_LOST n3").hasSize(4);
    }

    @Test
    void doesNotReportANodeThatNeverRespondedAsLost() {
        ClusterEventLog first = new ClusterEventLog(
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
    void detectsARestartBetweenTwoPolls() {
        uptimes.put("n3", 200L);
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("NODE_STARTED n3").hasSize(3);
    }

    @Test
    void pollsANodeInRaftContactLessOften() {
        inContact.add("n3");
        uptimes.put("n3", 200L);
        advanceSeconds(ClusterEventLog.TICKS_IN_CONTACT - 1);
        assertThat(eventTexts()).hasSize(2);
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("NODE_STARTED n3");
    }

    @Test
    void pollsANodeAsSoonAsRaftLosesContact() {
        inContact.add("n3");
        advanceSeconds(2);
        inContact.remove("n3");
        uptimes.remove("n3");
        advanceSeconds(ClusterEventLog.MAX_FAILED_POLLS);
        assertThat(eventTexts()).startsWith("NODE_LOST n3");
    }

    @Test
    void aNodeCountsAsReadyUntilAPollOrItsShutdownSaysOtherwise() {
        assertThat(eventLog.isReady("n3")).isTrue();
        uptimes.remove("n3");
        advanceSeconds(1);
        assertThat(eventLog.isReady("n3")).isFalse();

        inContact.add("n3");
        uptimes.put("n3", 200L);
        ready = false;
        advanceSeconds(1);
        assertThat(eventLog.isReady("n3")).isFalse();
        ready = true;
        advanceSeconds(1);
        assertThat(eventLog.isReady("n3")).isTrue();

        eventLog.onStopping("n3");
        assertThat(eventLog.isReady("n3")).isFalse();
    }

    @Test
    void recordsLeaderLossAndElection() {
        leader = "";
        advanceSeconds(3);
        leader = "n3";
        term = 6;
        advanceSeconds(3);
        assertThat(eventTexts())
                .startsWith("LEADER_ELECTED n3 6", "LEADER_LOST n2 4")
                .hasSize(4);
    }

    @Test
    void recordsSelfPreservationOnlyOnceTheNodeIsReady() {
        ready = false;
        held = List.of("default/payments");
        advanceSeconds(1);
        assertThat(eventTexts()).hasSize(2);
        ready = true;
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("HOLD_BEGAN default/payments");
        held = List.of();
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("HOLD_ENDED default/payments");
    }

    @Test
    void recordsNoSelfPreservationThatBeganBeforeItsStartOrDuringItsAbsence() {
        held = List.of("default/payments");
        var restarted = new ClusterEventLog(
                () -> status("n1", 1_000),
                List::of,
                inContact::contains,
                (id, timeout) -> new CompletableFuture<>(),
                clock);
        restarted.tick();
        assertThat(restarted.events()).allMatch(event -> event.heldService().isEmpty());

        registryMillis += 60_000;
        advanceSeconds(1);
        assertThat(eventTexts()).hasSize(2);
        held = List.of();
        advanceSeconds(1);
        assertThat(eventTexts()).startsWith("HOLD_ENDED default/payments");
    }

    @Test
    void evictsTheOldestEvents() {
        for (int i = 0; i < ClusterEventLog.MAX_EVENTS + 5; i++) {
            term++;
            advanceSeconds(1);
        }
        assertThat(eventLog.events()).hasSize(ClusterEventLog.MAX_EVENTS);
        assertThat(eventLog.events().get(0).term()).isEqualTo(term);
    }

    private void advanceSeconds(int count) {
        for (int i = 0; i < count; i++) {
            clock.advance(Duration.ofSeconds(1));
            eventLog.tick();
        }
    }

    private List<String> eventTexts() {
        return eventLog.events().stream()
                .map(event -> event.kind() + " " + event.nodeId() + event.heldService()
                        + (event.term() == 0 ? "" : " " + event.term()))
                .toList();
    }

    private StatusResponse status(String nodeId, long uptimeMillis) {
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setNodeId(nodeId)
                        .setLeaderId(leader)
                        .setRegistryTimeMillis(registryMillis))
                .setReady(ready)
                .setTerm(term)
                .addAllHeldServices(held)
                .setUptimeMillis(uptimeMillis)
                .build();
    }
}
