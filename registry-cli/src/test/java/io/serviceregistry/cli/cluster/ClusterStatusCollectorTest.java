package io.serviceregistry.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.cluster.ClusterStatusReport.DigestComparison;
import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.UnauthenticatedException;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterStatusCollectorTest {

    private static final List<MemberDescriptor> THREE = List.of(descriptor("n1"), descriptor("n2"), descriptor("n3"));

    private final Map<String, Deque<StatusResponse>> script = new HashMap<>();
    private final Map<String, List<String>> stalled = new HashMap<>();
    private final Set<String> denying = new HashSet<>();
    private final List<String> queried = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final ClusterStatusCollector check =
            new ClusterStatusCollector(member -> fetch(member.grpc()), Runnable::run, clock, Duration.ofSeconds(10));
    private Duration responseDelay = Duration.ZERO;

    @Test
    void clusterIsHealthyIfAllDigestsAreEqual() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 41, "aa"));
        scriptStatuses("n3", follower("n3", 41, "aa"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.isHealthy()).isTrue();
        assertThat(report.leader()).contains("n1");
        assertThat(report.problem()).isEmpty();
    }

    @Test
    void aClusterOfOneVoterIsHealthy() {
        scriptStatuses("n1", leader(41, "aa"));

        assertThat(check.compare(List.of(descriptor("n1"))).isHealthy()).isTrue();
    }

    @Test
    void aReadyMemberThatAcknowledgesNoEntriesIsNotHealthy() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 41, "aa"));
        scriptStatuses("n3", follower("n3", 41, "aa"));
        stalled.put("n1", List.of("n3"));

        ClusterStatusReport report = check.compare(THREE);

        assertThat(report.isServing()).isFalse();
        assertThat(report.problem()).isEqualTo("not healthy: n3 (acknowledges no log entries)");
    }

    @Test
    void digestsAreComparedAtAnIndexThatAllHavePassed() {
        // Under write traffic, no single poll finds all three nodes at one index. Each reports 43, in a different poll.
        scriptStatuses("n1", leader(43, "cc"), leader(45, "ee"), leader(47, "gg"));
        scriptStatuses("n2", follower("n2", 42, "bb"), follower("n2", 43, "cc"), follower("n2", 46, "ff"));
        scriptStatuses("n3", follower("n3", 40, "00"), follower("n3", 41, "aa"), follower("n3", 43, "cc"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.comparison()).isEqualTo(DigestComparison.AGREE);
        assertThat(report.members()).allSatisfy(member -> {
            assertThat(member.position()).isEqualTo(new DigestAtIndex(43, 9, "cc"));
        });
    }

    @Test
    void differentDigestsAtOneIndexAreReported() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 41, "aa"));
        scriptStatuses("n3", follower("n3", 41, "bb"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.comparison()).isEqualTo(DigestComparison.DIFFER);
        assertThat(report.isServing()).isTrue();
        assertThat(report.isHealthy()).isFalse();
        assertThat(report.problem()).contains("digests differ");
    }

    @Test
    void digestsAtDifferentIndexesAreNotCompared() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 42, "aa"));
        scriptStatuses("n3", follower("n3", 43, "aa"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.comparison()).isEqualTo(DigestComparison.NOT_COMPARED);
        assertThat(report.isHealthy()).isFalse();
    }

    @Test
    void unresponsiveNodeIsUnhealthyAndTheOthersAreCompared() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 41, "aa"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.comparison()).isEqualTo(DigestComparison.AGREE);
        assertThat(report.isHealthy()).isFalse();
        assertThat(report.problem()).isEqualTo("not healthy: n3 (unreachable)");
    }

    @Test
    void nodeThatDeniesAccessIsNotReportedAsUnreachable() {
        scriptStatuses("n1", leader(41, "aa"));
        denying.addAll(List.of("n2", "n3"));
        assertThat(check.compare(THREE).problem()).isEqualTo("running, but denying access to this caller: n2, n3");

        denying.add("n1");
        assertThatThrownBy(() -> check.compare(THREE)).isInstanceOf(UnauthenticatedException.class);
    }

    @Test
    void slowNodesAreComparedAsWell() {
        responseDelay = Duration.ofSeconds(2);
        scriptStatuses("n1", leader(41, "aa"), leader(42, "bb"));
        scriptStatuses("n2", follower("n2", 42, "bb"));
        assertThat(check.compare(List.of(descriptor("n1"), descriptor("n2"))).isHealthy())
                .isTrue();
    }

    @Test
    void unresponsiveNodeIsNotQueriedAgain() {
        scriptStatuses("n1", leader(41, "aa"), leader(42, "bb"), leader(43, "cc"));
        scriptStatuses("n2", follower("n2", 43, "cc"));
        assertThat(check.compare(THREE).comparison()).isEqualTo(DigestComparison.AGREE);
        assertThat(queried).containsExactly("n1", "n2", "n3", "n1", "n2", "n1", "n2");
    }

    @Test
    void pausedNodeIsNotQueried() {
        scriptStatuses("n1", leader(41, "aa"));
        scriptStatuses("n2", follower("n2", 41, "aa"));
        MemberDescriptor paused = new MemberDescriptor("n3", "n3", null, "n3", LocalNodeProcess.State.PAUSED, null);
        ClusterStatusReport report = check.compare(List.of(descriptor("n1"), descriptor("n2"), paused));
        assertThat(report.members().get(2).role()).isEqualTo("paused");
        assertThat(report.members().get(2).healthy()).isFalse();
    }

    @Test
    void leaderWithTheHigherTermWins() {
        StatusResponse old = ResponseFixtures.status("n1", NodeRole.NODE_ROLE_LEADER, "n1", 41, "aa");
        StatusResponse current = old.toBuilder().setTerm(old.getTerm() + 1).build();
        scriptStatuses("n1", old);
        scriptStatuses("n2", current);
        scriptStatuses("n3", follower("n3", 41, "aa"));
        ClusterStatusReport report = check.compare(THREE);
        assertThat(report.leader()).contains("n2");
        assertThat(report.isServing()).isFalse();
    }

    @Test
    void reportsWhyANodeWithoutALeaderIsNotReady() {
        scriptStatuses("n1", ResponseFixtures.unreadyStatus("n1"));
        ClusterStatusReport report = check.collect(List.of(descriptor("n1")));
        assertThat(report.leader()).isEmpty();
        assertThat(report.problem()).isEqualTo("not healthy: n1 (no leader is known)");
    }

    private void scriptStatuses(String node, StatusResponse... statuses) {
        script.put(node, new ArrayDeque<>(List.of(statuses)));
    }

    /** Returns the node's next scripted status. The last status repeats forever. */
    private Optional<StatusResponse> fetch(String address) {
        queried.add(address);
        if (denying.contains(address)) {
            throw new UnauthenticatedException(
                    "no token",
                    new ErrorDetails(ErrorReason.UNAUTHENTICATED, Outcome.NOT_APPLIED, false, Map.of()),
                    null);
        }
        clock.sleep(responseDelay);
        Deque<StatusResponse> lines = script.getOrDefault(address, new ArrayDeque<>());
        return Optional.ofNullable(lines.size() > 1 ? lines.removeFirst() : lines.peekFirst())
                .map(status -> status.toBuilder()
                        .addAllStalledMembers(stalled.getOrDefault(address, List.of()))
                        .build());
    }

    private static StatusResponse leader(long logIndex, String digest) {
        return ResponseFixtures.status("n1", NodeRole.NODE_ROLE_LEADER, "n1", logIndex, digest);
    }

    private static StatusResponse follower(String node, long logIndex, String digest) {
        return ResponseFixtures.status(node, NodeRole.NODE_ROLE_FOLLOWER, "n1", logIndex, digest);
    }

    private static MemberDescriptor descriptor(String id) {
        return new MemberDescriptor(id, id, null, id, null, null);
    }
}
