package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence;
import io.serviceregistry.node.replication.suspension.SuspensionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpirySuspensionTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final Suspension MAJORITY = because(SuspensionCause.CLUSTER_OVERLOAD);
    private static final Suspension MINORITY = because(SuspensionCause.MINORITY_OVERLOAD);

    private final ExpirySuspension suspension = new ExpirySuspension(Duration.ofSeconds(5));

    @Test
    void lastsUntilOneGracePeriodAfterTheLastReport() {
        assertThat(registrySeconds(60, () -> suspension.start(MAJORITY))).isZero();
        assertThat(suspension.current()).isEqualTo(MAJORITY);

        assertThat(registrySeconds(10, () -> {})).isEqualTo(6);
        assertThat(suspension.current().reason()).isEmpty();
        assertThat(suspension.total()).hasSeconds(64);
    }

    @Test
    void endlessOverloadDelaysExpiryByFiveMinutesAndThenByATenth() {
        assertThat(registrySeconds(300, () -> suspension.start(MAJORITY))).isZero();

        assertThat(registrySeconds(3_600, () -> suspension.start(MAJORITY))).isBetween(3_240L, 3_300L);
    }

    @Test
    void endlessStallsDelayExpiryByThreeGracePeriodsAndLeaveTheAllowanceForOverload() {
        assertThat(registrySeconds(60, suspension::onStall)).isEqualTo(45);

        assertThat(registrySeconds(300, () -> suspension.start(MAJORITY))).isZero();
    }

    @Test
    void anOverloadedMinorityDelaysExpiryByThreeGracePeriodsAndLeavesTheOtherAllowances() {
        assertThat(registrySeconds(14, () -> suspension.start(MINORITY))).isZero();
        assertThat(suspension.current()).isEqualTo(MINORITY);
        assertThat(registrySeconds(46, () -> suspension.start(MINORITY))).isEqualTo(45);
        registrySeconds(3_600, () -> suspension.start(MINORITY));

        assertThat(registrySeconds(15, suspension::onStall)).isZero();
        assertThat(registrySeconds(300, () -> suspension.start(MAJORITY))).isZero();
    }

    @Test
    void theLastMemberThatIsBehindAfterARestartHasTheWholeAllowanceOfAMinority() {
        registrySeconds(60, () -> suspension.start(MAJORITY));

        assertThat(registrySeconds(60, () -> suspension.start(MINORITY))).isEqualTo(60 - 4 - 15);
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
                    suspension.start(MINORITY);
                }
                registryNanos += suspension.elapse(SECOND / 2);
            }

            assertThat(wallNanos).isLessThanOrEqualTo(ttlSeconds * SECOND * 11 / 10 + 16 * SECOND);
        }
    }

    @Test
    void theAllowanceReturnsWithTimeButNotWithANewTerm() {
        registrySeconds(300, () -> suspension.start(MAJORITY));
        suspension.end();
        assertThat(registrySeconds(10, () -> suspension.start(MAJORITY))).isEqualTo(10);

        registrySeconds(3_000, () -> {});

        assertThat(registrySeconds(300, () -> suspension.start(MAJORITY))).isZero();
    }

    @Test
    void overlappingCausesSuspendExpiryOnce() {
        suspension.onStall();
        suspension.start(MAJORITY);

        assertThat(suspension.elapse(8 * SECOND)).isEqualTo(3 * SECOND);
        assertThat(suspension.total()).hasSeconds(5);
    }

    @Test
    void reportsAStallOnlyWhileItSuspendsExpiry() {
        suspension.onStall();
        suspension.elapse(4 * SECOND);
        assertThat(suspension.current().reason()).contains("stalled");

        suspension.elapse(SECOND);

        assertThat(suspension.current().reason()).isEmpty();
    }

    @Test
    void aLongGracePeriodDoesNotLengthenASuspension() {
        ExpirySuspension configured = new ExpirySuspension(Duration.ofMinutes(1));
        configured.onStall();

        assertThat(configured.elapse(60 * SECOND)).isEqualTo(55 * SECOND);
    }

    @ParameterizedTest
    @CsvSource({"REPLICA_SHORTAGE, 2990, 3020", "REPLICA_OUTAGE, 0, 0"})
    void onlyAnOutageOfAllReplicasSuspendsExpiryWithoutALimit(SuspensionCause cause, long min, long max) {
        assertThat(registrySeconds(3_600, () -> suspension.start(because(cause))))
                .isBetween(min, max);
    }

    @Test
    void anEarlierOverloadDoesNotDelayTheSuspensionForALostReplica() {
        registrySeconds(20, () -> suspension.start(MINORITY));
        Suspension loss = SuspensionPolicy.decide(new SuspensionEvidence.ReplicaCount(0, 0, true, Duration.ZERO));

        assertThat(registrySeconds(5, () -> suspension.start(loss))).isZero();
    }

    @Test
    void anEarlierOverloadDoesNotShortenTheMoveToOtherReplicas() {
        registrySeconds(20, () -> suspension.start(MINORITY));
        Suspension loss = SuspensionPolicy.decide(new SuspensionEvidence.ReplicaLoss(List.of("replica:r1")));

        assertThat(registrySeconds(24, () -> suspension.start(loss))).isZero();
        assertThat(registrySeconds(30, () -> suspension.start(loss))).isEqualTo(24);
    }

    private static Suspension because(SuspensionCause cause) {
        return new Suspension(cause, List.of(), cause.name());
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
