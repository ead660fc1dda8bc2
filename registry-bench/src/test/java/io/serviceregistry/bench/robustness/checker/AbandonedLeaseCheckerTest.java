package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseCalls;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer.MemberReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the checker and its timer against a scripted cluster with a manual clock. The bound is 22 s, and n1 is the leader. */
class AbandonedLeaseCheckerTest {

    private static final long SECOND = 1_000_000_000L;

    private final List<String> members = new ArrayList<>(List.of("n1", "n2", "n3"));
    private final Set<String> faulty = new HashSet<>();
    private final Set<String> silent = new HashSet<>();
    private final Set<String> unready = new HashSet<>();
    private List<String> stalled = List.of();
    private String suspension = "";
    private long term = 1;
    private long nowNanos = Long.MAX_VALUE - 10 * SECOND; // overflows during each test
    private LeaseState state = LeaseState.ALIVE;
    private int readSeconds;
    private long leases;

    private final HealthyMajorityTimer majority = new HealthyMajorityTimer(() -> nowNanos, () -> members, faulty);
    private final AbandonedLeaseChecker checker =
            new AbandonedLeaseChecker("lock", new ScriptedCalls(), majority, () -> nowNanos, new SplittableRandom(1));

    @Test
    void aLeaseMayStayForExactlyTheBound() {
        assertViolationAfter(22);
        assertThat(checker.violations().get(0)).contains("lock with lease 1", "23.0 s", "at most 22 s");
    }

    @Test
    void aLeaseThatEndsInTimeIsJudgedAndReplaced() {
        run(5);
        state = LeaseState.ENDED;
        run(2);
        assertThat(checker.statistics())
                .isEqualTo(new AbandonedLeaseChecker.Statistics(2, 1, 0, Duration.ofSeconds(4)));
        assertThat(checker.violations()).isEmpty();
    }

    @Test
    void anOverdueLeaseIsReportedOnce() {
        run(60);
        state = LeaseState.ENDED;
        run(1);
        assertThat(checker.violations()).hasSize(1);
        assertThat(checker.statistics().judged()).isOne();
    }

    @Test
    void aFaultyAndOverloadedFollowerIsNoExcuse() {
        faulty.add("n2");
        suspension = "node n2 is behind with its client connections";
        assertViolationAfter(22);
        assertThat(checker.violations().get(0)).contains("healthy [n1, n3]", suspension);
        assertThat(checker.statistics().judgedDuringFaults()).isOne();
    }

    @Test
    void twoOverloadedFollowersOfFiveAreNoExcuse() {
        members.addAll(List.of("n4", "n11"));
        suspension = "nodes n11, n2 are behind with their client connections";
        assertViolationAfter(22);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "the leader has stalled",
                "node n1 is behind with its client connections",
                "nodes n2, n3 are behind with their client connections"
            })
    void anOverloadedLeaderOrMajorityRestartsTheCount(String reason) {
        assertRestartsTheCount(() -> suspension = reason, () -> suspension = "");
    }

    @Test
    void aFaultInTheLeaderRestartsTheCount() {
        assertRestartsTheCount(() -> faulty.add("n1"), faulty::clear);
    }

    @Test
    void anOverloadedFollowerBesideAFaultyOneRestartsTheCount() {
        faulty.add("n2");
        assertRestartsTheCount(
                () -> suspension = "node n3 is behind with its client connections", () -> suspension = "");
    }

    @Test
    void aStalledFollowerBesideAnUnreadyOneRestartsTheCount() {
        unready.add("n2");
        assertRestartsTheCount(() -> stalled = List.of("n3"), () -> stalled = List.of());
    }

    @Test
    void aSilentLeaderRestartsTheCount() {
        assertRestartsTheCount(() -> silent.add("n1"), silent::clear);
    }

    @Test
    void silentFollowersRestartTheCount() {
        assertRestartsTheCount(() -> silent.addAll(List.of("n2", "n3")), silent::clear);
    }

    @Test
    void aNewTermRestartsTheCount() {
        run(20);
        term++;
        assertViolationAfter(22);
    }

    @Test
    void aPauseOfTheWholeMachineRestartsTheCount() {
        run(20);
        nowNanos += 5 * SECOND;
        assertViolationAfter(22);
    }

    @Test
    void theSameMajorityMustStayHealthy() {
        faulty.add("n2");
        run(20);
        faulty.clear();
        faulty.add("n3");
        assertViolationAfter(22);
    }

    @Test
    void aSlowResponseDoesNotProlongALease() {
        run(20);
        readSeconds = 10;
        run(1);
        assertThat(checker.statistics().longest()).isEqualTo(Duration.ofSeconds(20));
    }

    @Test
    void aFailedReadProvesNothing() {
        state = LeaseState.UNKNOWN;
        run(60);
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.statistics().judged()).isZero();
    }

    @Test
    void aStoppedCheckerFinishesWhenItsLastLeaseEnds() {
        checker.stop();
        run(3);
        assertThat(checker.isFinished()).isFalse();
        state = LeaseState.ENDED;
        run(3);
        checker.requireFinished();
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.statistics().abandoned()).isOne();
    }

    @Test
    void anEndlessExcuseFailsTheRun() {
        suspension = "the leader has stalled";
        checker.stop();
        run(180);
        checker.requireFinished();
        assertThat(checker.violations()).singleElement().asString().contains("has not ended", suspension);
    }

    @Test
    void aRunThatJudgesNothingFails() {
        silent.addAll(members);
        checker.stop();
        run(180);
        checker.requireFinished();
        assertThat(checker.violations()).singleElement().asString().contains("could be judged");
    }

    private void assertRestartsTheCount(Runnable start, Runnable end) {
        run(15);
        start.run();
        run(60);
        end.run();
        assertViolationAfter(22);
    }

    /** Asserts that a count which starts with the next step is accepted for the given time, and no longer. */
    private void assertViolationAfter(int seconds) {
        run(1 + seconds);
        assertThat(checker.violations()).isEmpty();
        run(1);
        assertThat(checker.violations()).hasSize(1);
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            advanceOneSecond();
            checker.step();
        }
    }

    /** The leader reports last, so that it sees the current reports of the others. */
    private void advanceOneSecond() {
        nowNanos += SECOND;
        for (int i = members.size() - 1; i >= 0; i--) {
            String node = members.get(i);
            if (!silent.contains(node)) {
                majority.onStatus(new MemberReport(node, !unready.contains(node), i == 0, term, suspension, stalled));
            }
        }
    }

    private final class ScriptedCalls implements LeaseCalls {

        @Override
        public OptionalLong abandon(String nodeId) {
            return OptionalLong.of(++leases);
        }

        @Override
        public LeaseState read(String nodeId, long leaseId) {
            for (int i = 0; i < readSeconds; i++) {
                advanceOneSecond();
            }
            return state;
        }
    }
}
