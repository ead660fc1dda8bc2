package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ExpirySuspensionTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final ExpirySuspension suspension = new ExpirySuspension(Duration.ofSeconds(5));

    @Test
    void lastsUntilOneGracePeriodAfterTheLastReport() {
        assertThat(registrySeconds(60, () -> suspension.onOverload("n2"))).isZero();
        assertThat(suspension.reason()).contains("n2");

        assertThat(registrySeconds(10, () -> {})).isEqualTo(6);
        assertThat(suspension.reason()).isEmpty();
        assertThat(suspension.total()).hasSeconds(64);
    }

    @Test
    void endlessOverloadDelaysExpiryByFiveMinutesAndThenByATenth() {
        assertThat(registrySeconds(300, () -> suspension.onOverload("n2"))).isZero();

        assertThat(registrySeconds(3_600, () -> suspension.onOverload("n2"))).isBetween(3_240L, 3_300L);
    }

    @Test
    void endlessStallsDelayExpiryByThreeGracePeriodsAndLeaveTheAllowanceForOverload() {
        assertThat(registrySeconds(60, suspension::onStall)).isEqualTo(45);

        assertThat(registrySeconds(300, () -> suspension.onOverload("n2"))).isZero();
    }

    @Test
    void theAllowanceReturnsWithTimeButNotWithANewTerm() {
        registrySeconds(300, () -> suspension.onOverload("n2"));
        suspension.end();
        assertThat(registrySeconds(10, () -> suspension.onOverload("n2"))).isEqualTo(10);

        registrySeconds(3_000, () -> {});

        assertThat(registrySeconds(300, () -> suspension.onOverload("n2"))).isZero();
    }

    @Test
    void overlappingCausesSuspendExpiryOnce() {
        suspension.onStall();
        suspension.onOverload("n2");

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

    private long registrySeconds(int seconds, Runnable eachSecond) {
        long nanos = 0;
        for (int i = 0; i < seconds; i++) {
            eachSecond.run();
            nanos += suspension.elapse(SECOND);
        }
        return nanos / SECOND;
    }
}
