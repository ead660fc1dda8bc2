package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.raft.RaftMemberStatus.Phase;
import io.serviceregistry.node.raft.RaftWatchdog.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the watchdog stops a node and, above all, when it does not. */
class RaftWatchdogTest {
    private static final int HOURS_OF_CHECKS = 20_000;

    private final RaftWatchdog watchdog = new RaftWatchdog();

    @Test
    void reportsAClosedMemberAtTheSecondCheck() {
        assertThat(watchdog.check(member(Phase.CLOSED, 3), false)).isEqualTo(Verdict.FINE);
        assertThat(watchdog.check(member(Phase.CLOSED, 3), false)).isEqualTo(Verdict.CLOSED);
    }

    @Test
    void aLeaderThatIsNotReadyStepsDownTwiceAndThenExits() {
        List<Verdict> verdicts = runChecks(70, stuckLeader(7, 100));

        assertThat(verdicts)
                .filteredOn(verdict -> verdict != Verdict.FINE)
                .containsExactly(Verdict.STEP_DOWN, Verdict.STEP_DOWN, Verdict.NOT_READY);
    }

    @Test
    void aStuckLeaderWaitsTwiceAsLongInEachTerm() {
        assertThat(runChecks(10, stuckLeader(7, 100)).indexOf(Verdict.STEP_DOWN))
                .isEqualTo(9);
        runChecks(3, follower(8, 100));

        assertThat(runChecks(20, stuckLeader(9, 100)).indexOf(Verdict.STEP_DOWN))
                .isEqualTo(19);
        assertThat(runChecks(40, stuckLeader(10, 100)).indexOf(Verdict.NOT_READY))
                .isEqualTo(39);
    }

    @Test
    void aSlowLeaderThatMakesProgressNeverExits() {
        for (int term = 1; term < 100; term++) {
            assertThat(runChecks(60, stuckLeader(term, 100 + term))).doesNotContain(Verdict.NOT_READY);
        }
    }

    @Test
    void aLeaderThatAppliesALongLogIsNotStuck() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(watchdog.check(stuckLeader(7, 100 + i), true)).isEqualTo(Verdict.FINE);
        }
    }

    @Test
    void aReadyLeaderIsNotStuck() {
        RaftMemberStatus ready = new RaftMemberStatus(Phase.MEMBER, true, true, true, 7, 100);
        assertThat(runChecks(HOURS_OF_CHECKS, ready)).containsOnly(Verdict.FINE); // idle, or without a majority
    }

    @Test
    void repeatedElectionsAreNotFatal() {
        List<Verdict> verdicts = new ArrayList<>();
        for (int term = 1; term < 1_000; term++) {
            verdicts.addAll(runChecks(2, candidate(term)));
            verdicts.addAll(runChecks(3, stuckLeader(term, 100))); // elected, deposed before it was ready
        }
        assertThat(verdicts).containsOnly(Verdict.FINE);
    }

    @Test
    void aLeaderReelectedBetweenChecksIsNotStuck() {
        for (int term = 1; term < 1_000; term++) {
            assertThat(runChecks(3, stuckLeader(term, 100))).containsOnly(Verdict.FINE);
        }
    }

    @Test
    void aNodeWithoutAMajorityWaitsForEver() {
        assertThat(runChecks(HOURS_OF_CHECKS, candidate(3), false)).containsOnly(Verdict.FINE);
        assertThat(runChecks(HOURS_OF_CHECKS, candidate(0), false)).containsOnly(Verdict.FINE);
        assertThat(runChecks(HOURS_OF_CHECKS, member(Phase.WAITING, 0), false)).containsOnly(Verdict.FINE);
    }

    @Test
    void aNodePartitionedOnlyOnTheRaftPortWaits() {
        // The other nodes respond on the peer port. This node has a term, and its log may be the newest.
        assertThat(runChecks(HOURS_OF_CHECKS, candidate(3), true)).containsOnly(Verdict.FINE);
    }

    @Test
    void aMemberThatIsNeverAddedExitsIfAMajorityIsReachable() {
        assertThat(runChecks(29, member(Phase.WAITING, 0), true)).containsOnly(Verdict.FINE);
        assertThat(watchdog.check(member(Phase.WAITING, 0), true)).isEqualTo(Verdict.LEFT_OUT);
    }

    @Test
    void aMemberThatSeesNoElectionExitsIfAMajorityIsReachable() {
        assertThat(runChecks(29, candidate(0), true)).containsOnly(Verdict.FINE);
        assertThat(watchdog.check(candidate(0), true)).isEqualTo(Verdict.LEFT_OUT);
    }

    @Test
    void losingTheMajorityResetsTheCount() {
        runChecks(29, candidate(0), true);
        runChecks(1, candidate(0), false);
        assertThat(runChecks(29, candidate(0), true)).containsOnly(Verdict.FINE);
    }

    @Test
    void aMemberThatInstallsASnapshotIsNotStuck() {
        RaftMemberStatus restarting = new RaftMemberStatus(Phase.WAITING, false, false, true, 7, 100);
        assertThat(runChecks(HOURS_OF_CHECKS, restarting)).containsOnly(Verdict.FINE);
    }

    @Test
    void checksPeersOnlyIfTheVerdictDependsOnThem() {
        assertThat(RaftWatchdog.needsPeerCheck(candidate(0))).isTrue();
        assertThat(RaftWatchdog.needsPeerCheck(member(Phase.WAITING, 4))).isTrue();
        assertThat(RaftWatchdog.needsPeerCheck(candidate(4))).isFalse();
        assertThat(RaftWatchdog.needsPeerCheck(follower(4, 100))).isFalse();
        assertThat(RaftWatchdog.needsPeerCheck(member(Phase.CLOSED, 0))).isFalse();
    }

    private List<Verdict> runChecks(int count, RaftMemberStatus member) {
        return runChecks(count, member, true);
    }

    private List<Verdict> runChecks(int count, RaftMemberStatus member, boolean quorumReachable) {
        List<Verdict> verdicts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            verdicts.add(watchdog.check(member, quorumReachable));
        }
        return verdicts;
    }

    private static RaftMemberStatus stuckLeader(long term, long progress) {
        return new RaftMemberStatus(Phase.MEMBER, true, false, true, term, progress);
    }

    private static RaftMemberStatus follower(long term, long progress) {
        return new RaftMemberStatus(Phase.MEMBER, false, false, true, term, progress);
    }

    private static RaftMemberStatus candidate(long term) {
        return member(Phase.MEMBER, term);
    }

    private static RaftMemberStatus member(Phase phase, long term) {
        return new RaftMemberStatus(phase, false, false, false, term, 100);
    }
}
