package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpirySuspensionTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final MemberOverload MAJORITY = new MemberOverload(List.of("n2", "n3"), false);
    private static final MemberOverload MINORITY = new MemberOverload(List.of("n2"), true);

    private final ExpirySuspension suspension = new ExpirySuspension(Duration.ofSeconds(5));

    @Test
    void lastsUntilOneGracePeriodAfterTheLastReport() {
        assertThat(registrySeconds(60, () -> suspension.onOverload(MAJORITY))).isZero();
        assertThat(suspension.reason()).isEqualTo("nodes n2, n3 are behind with their client connections");

        assertThat(registrySeconds(10, () -> {})).isEqualTo(6);
        assertThat(suspension.reason()).isEmpty();
        assertThat(suspension.total()).hasSeconds(64);
    }

    @Test
    void endlessOverloadDelaysExpiryByFiveMinutesAndThenByATenth() {
        assertThat(registrySeconds(300, () -> suspension.onOverload(MAJORITY))).isZero();

        assertThat(registrySeconds(3_600, () -> suspension.onOverload(MAJORITY)))
                .isBetween(3_240L, 3_300L);
    }

    @Test
    void endlessStallsDelayExpiryByThreeGracePeriodsAndLeaveTheAllowanceForOverload() {
        assertThat(registrySeconds(60, suspension::onStall)).isEqualTo(45);

        assertThat(registrySeconds(300, () -> suspension.onOverload(MAJORITY))).isZero();
    }

    @Test
    void anOverloadedMinorityDelaysExpiryByThreeGracePeriodsAndLeavesTheOtherAllowances() {
        assertThat(registrySeconds(14, () -> suspension.onOverload(MINORITY))).isZero();
        assertThat(suspension.reason()).isEqualTo("node n2 is behind with its client connections");
        assertThat(registrySeconds(46, () -> suspension.onOverload(MINORITY))).isEqualTo(45);
        registrySeconds(3_600, () -> suspension.onOverload(MINORITY));

        assertThat(registrySeconds(15, suspension::onStall)).isZero();
        assertThat(registrySeconds(300, () -> suspension.onOverload(MAJORITY))).isZero();
    }

    @Test
    void theLastMemberThatIsBehindAfterARestartHasTheWholeAllowanceOfAMinority() {
        registrySeconds(60, () -> suspension.onOverload(MAJORITY));

        assertThat(registrySeconds(60, () -> suspension.onOverload(MINORITY))).isEqualTo(60 - 4 - 15);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 15, 60, 600})
    void noPatternOfReportsFromAMinorityDelaysALeaseBeyondTheStatedBound(int ttlSeconds) {
        Random random = new Random(ttlSeconds);
        for (int lease = 0; lease < 100; lease++) {
            int reportOneIn = 1 + random.nextInt(1 << random.nextInt(10));
            registrySeconds(random.nextInt(200), () -> {});
            long wallNanos = 0;
            for (long registryNanos = 0; registryNanos < ttlSeconds * SECOND; wallNanos += SECOND / 2) {
                if (random.nextInt(reportOneIn) == 0) {
                    suspension.onOverload(MINORITY);
                }
                registryNanos += suspension.elapse(SECOND / 2);
            }

            assertThat(wallNanos).isLessThanOrEqualTo(ttlSeconds * SECOND * 11 / 10 + 16 * SECOND);
        }
    }

    @Test
    void theAllowanceReturnsWithTimeButNotWithANewTerm() {
        registrySeconds(300, () -> suspension.onOverload(MAJORITY));
        suspension.end();
        assertThat(registrySeconds(10, () -> suspension.onOverload(MAJORITY))).isEqualTo(10);

        registrySeconds(3_000, () -> {});

        assertThat(registrySeconds(300, () -> suspension.onOverload(MAJORITY))).isZero();
    }

    @Test
    void overlappingCausesSuspendExpiryOnce() {
        suspension.onStall();
        suspension.onOverload(MAJORITY);

        assertThat(suspension.elapse(8 * SECOND)).isEqualTo(3 * SECOND);
        assertThat(suspension.total()).hasSeconds(5);
    }

    @Test
    void reportsAStallOnlyWhileItSuspendsExpiry() {
        suspension.onStall();
        suspension.elapse(4 * SECOND);
        assertThat(suspension.reason()).contains("stalled");

        suspension.elapse(SECOND);

        assertThat(suspension.reason()).isEmpty();
    }

    @Test
    void aLongGracePeriodDoesNotLengthenASuspension() {
        ExpirySuspension configured = new ExpirySuspension(Duration.ofMinutes(1));
        configured.onStall();

        assertThat(configured.elapse(60 * SECOND)).isEqualTo(55 * SECOND);
    }

    @ParameterizedTest
    @CsvSource({"BRIEF, 3250, 3280", "LASTING, 2990, 3020", "OUTAGE, 0, 0"})
    void onlyAnOutageOfAllReplicasSuspendsExpiryWithoutALimit(ReplicaShortage.Severity severity, long min, long max) {
        assertThat(registrySeconds(3_600, () -> suspension.onShortage(new ReplicaShortage(0, 1, severity))))
                .isBetween(min, max);
    }

    private long registrySeconds(int seconds, Runnable eachSecond) {
        long nanos = 0;
        for (int i = 0; i < seconds; i++) {
            eachSecond.run();
            nanos += suspension.elapse(SECOND);
        }
        return nanos / SECOND;
    }
}
