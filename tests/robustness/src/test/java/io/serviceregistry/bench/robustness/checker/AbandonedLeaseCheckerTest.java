package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.expiry.AbandonedLeaseChecker;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseCalls;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer;
import io.serviceregistry.internal.expiry.HealthyMajorityTimer.MemberReport;
import io.serviceregistry.internal.expiry.SuspensionClaim;
import io.serviceregistry.internal.expiry.SuspensionClaim.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the checker and its timer against a scripted cluster with a manual clock. The bound is 22 s, and n1 is the leader. */
class AbandonedLeaseCheckerTest {

    private static final long SECOND = 1_000_000_000L;
    private static final int POLLS_PER_SECOND = 4;
    private static final List<String> REPLICAS = List.of("r1", "r2");

    private final List<String> members = new ArrayList<>(List.of("n1", "n2", "n3"));
    private final Set<String> faulty = new HashSet<>();
    private final Set<String> silent = new HashSet<>();
    private final Set<String> slow = new HashSet<>();
    private final Set<String> unready = new HashSet<>();
    private List<String> stalled = List.of();
    private SuspensionClaim suspension = SuspensionClaim.NONE;
    private int minReady;
    private int polls;
    private int pollsPerEntry = 2;
    private long term = 1;
    private long nowNanos = Long.MAX_VALUE - 10 * SECOND; // overflows during each test
    private LeaseState state = LeaseState.ALIVE;
    private int readSeconds;
    private long leases;

    private final HealthyMajorityTimer majority =
            new HealthyMajorityTimer(() -> nowNanos, () -> members, REPLICAS, faulty);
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
        suspension = claim(Kind.OVERLOAD, "n2");
        assertViolationAfter(22);
        assertThat(checker.violations().get(0)).contains("healthy [n1, n3]", suspension.reason());
        assertThat(checker.statistics().judgedDuringFaults()).isOne();
    }

    @Test
    void twoOverloadedFollowersOfFiveAreNoExcuse() {
        members.addAll(List.of("n4", "n11"));
        slow.addAll(List.of("n11", "n2"));
        suspension = claim(Kind.OVERLOAD, "n11 n2");
        assertViolationAfter(22);
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER_STALL,     '',    n1",
        "OVERLOAD,         n1,    n1",
        "OVERLOAD,         n2 n3, n2 n3",
        "OVERLOAD,         r1 r2, r1 r2",
        "MISSING_REPLICAS, '',    r1 r2",
        "MISSING_REPLICAS, '',    n1",
        "LOST_REPLICA,     '',    r1",
        "UNKNOWN,          '',    n1",
        "UNKNOWN,          '',    n2 n3",
        "UNKNOWN,          '',    r1 r2"
    })
    void aCauseThatSlowResponsesConfirmRestartsTheCount(Kind kind, String overloaded, String slowNodes) {
        slow.addAll(List.of(slowNodes.split(" ")));

        assertExcuses(claim(kind, overloaded));
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER_STALL,     '',    n2 r1 r2",
        "OVERLOAD,         n1,    n2 n3",
        "OVERLOAD,         n2 n3, n2",
        "OVERLOAD,         r1 r2, r1",
        "OVERLOAD,         r1,    r1 r2",
        "MISSING_REPLICAS, '',    n2 n3 r1",
        "LOST_REPLICA,     '',    n2",
        "UNKNOWN,          '',    n2 r1",
        "NONE,             '',    n1 n2 n3 r1 r2"
    })
    void aCauseThatTheRunDoesNotObserveIsNoExcuse(Kind kind, String overloaded, String slowNodes) {
        slow.addAll(List.of(slowNodes.split(" ")));
        suspension = claim(kind, overloaded);

        assertViolationAfter(22);
    }

    @ParameterizedTest
    @CsvSource({"LEADER_STALL", "UNKNOWN"})
    void aLogThatStandsStillForASecondConfirmsAStall(Kind kind) {
        pollsPerEntry = 4;

        assertExcuses(claim(kind, ""));
    }

    @Test
    void slowReadsConfirmAnOverloadOfTheLeader() {
        suspension = claim(Kind.OVERLOAD, "n1");
        readSeconds = 1;

        run(60);

        assertThat(checker.violations()).isEmpty();
    }

    @Test
    void silentAndUnreadyReplicasConfirmAShortage() {
        silent.add("r1");
        unready.add("r2");

        assertExcuses(claim(Kind.MISSING_REPLICAS, ""));
    }

    @Test
    void aFaultInARequiredReplicaExcusesASuspensionUntilShortlyAfterItsEnd() {
        minReady = 2;
        faulty.add("r1");
        suspension = claim(Kind.MISSING_REPLICAS, "");
        run(60);

        faulty.clear();

        assertViolationAfter(12 + 22);
    }

    @Test
    void followersThatApplyEntriesAreNotStalledWhateverTheLeaderReports() {
        stalled = List.of("n2", "n3");

        assertViolationAfter(22);
    }

    @Test
    void aFaultInTheLeaderRestartsTheCount() {
        assertRestartsTheCount(() -> faulty.add("n1"), faulty::clear);
    }

    @Test
    void anOverloadedFollowerBesideAFaultyOneRestartsTheCount() {
        faulty.add("n2");
        slow.add("n3");
        assertExcuses(claim(Kind.OVERLOAD, "n3"));
    }

    @Test
    void aStalledFollowerBesideAnUnreadyOneRestartsTheCount() {
        unready.add("n2");
        slow.add("n3");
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
        slow.add("n1");
        suspension = claim(Kind.LEADER_STALL, "");
        checker.stop();
        run(180);
        checker.requireFinished();
        assertThat(checker.violations()).singleElement().asString().contains("has not ended", suspension.reason());
    }

    @Test
    void aRunThatJudgesNothingFails() {
        silent.addAll(members);
        checker.stop();
        run(180);
        checker.requireFinished();
        assertThat(checker.violations()).singleElement().asString().contains("could be judged");
    }

    private static SuspensionClaim claim(Kind kind, String overloaded) {
        return new SuspensionClaim(kind, overloaded.isEmpty() ? List.of() : List.of(overloaded.split(" ")), "any text");
    }

    private void assertExcuses(SuspensionClaim claim) {
        assertRestartsTheCount(() -> suspension = claim, () -> suspension = SuspensionClaim.NONE);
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
            poll(1);
            checker.step();
            poll(POLLS_PER_SECOND - 1);
        }
    }

    /** A slow node responds once a second. The leader reports last, so that it sees the current reports of the others. */
    private void poll(int times) {
        List<String> nodes = Stream.concat(members.stream(), REPLICAS.stream()).toList();
        for (int end = polls + times; polls < end; polls++) {
            nowNanos += SECOND / POLLS_PER_SECOND;
            for (int i = nodes.size() - 1; i >= 0; i--) {
                String node = nodes.get(i);
                if (!silent.contains(node) && (!slow.contains(node) || polls % POLLS_PER_SECOND == 0)) {
                    majority.onStatus(new MemberReport(
                            node,
                            !unready.contains(node),
                            i == 0,
                            term,
                            polls / pollsPerEntry,
                            suspension,
                            minReady,
                            stalled));
                }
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
            poll(readSeconds * POLLS_PER_SECOND);
            return state;
        }
    }
}
