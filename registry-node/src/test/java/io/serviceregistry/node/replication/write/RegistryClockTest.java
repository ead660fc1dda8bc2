package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RegistryClockTest {
    private static final long TICK_NANOS = 50_000_000;
    private static final long MILLI = 1_000_000;

    private final RegistryClock clock = new RegistryClock(TICK_NANOS, new ExpirySuspension(Duration.ZERO));
    private long nowNanos = ManualClock.START_NANOS;

    @Test
    void runsWithTheMonotonicClock() {
        clock.start(5_000, nowNanos);

        assertThat(readAfter(50 * MILLI, 5_000)).isEqualTo(5_050);
        assertThat(readAfter(99 * MILLI, 5_050)).isEqualTo(5_149);
    }

    @Test
    void accumulatesFractionsOfMilliseconds() {
        clock.start(0, nowNanos);

        long timeMillis = 0;
        for (int i = 0; i < 1_000; i++) {
            timeMillis = readAfter(300_000, timeMillis);
        }

        assertThat(timeMillis).isEqualTo(300);
    }

    @Test
    void discardsAllOfAPauseButTwoTicks() {
        clock.start(5_000, nowNanos);

        assertThat(readAfter(20_000 * MILLI, 5_000)).isEqualTo(5_100);
        assertThat(readAfter(50 * MILLI, 5_100)).isEqualTo(5_150);
    }

    @Test
    void stopsOneSecondAheadOfTheLastAppliedEntry() {
        clock.start(5_000, nowNanos);
        for (int i = 0; i < 100; i++) {
            assertThat(readAfter(50 * MILLI, 5_000)).isLessThanOrEqualTo(6_000);
        }

        assertThat(readAfter(50 * MILLI, 5_000)).isEqualTo(6_000);
        assertThat(readAfter(50 * MILLI, 6_000))
                .as("and makes nothing up when entries commit again")
                .isEqualTo(6_050);
    }

    @Test
    void isNeverBehindTheEntryAppliedLast() {
        clock.start(5_000, nowNanos);

        assertThat(readAfter(50 * MILLI, 9_000)).isEqualTo(9_000);
    }

    @Test
    void restartsFromTheLastAppliedEntryInANewTerm() {
        clock.start(5_000, nowNanos);
        readAfter(50 * MILLI, 5_000);
        nowNanos += 60_000 * MILLI;

        clock.start(7_000, nowNanos);

        assertThat(readAfter(10 * MILLI, 7_000)).isEqualTo(7_010);
    }

    @Test
    void staysMonotonicAndBoundedUnderRandomPauses() {
        SplittableRandom random = new SplittableRandom(7);
        clock.start(0, nowNanos);
        long appliedMillis = 0;
        long last = 0;
        for (int i = 0; i < 10_000; i++) {
            if (random.nextInt(10) == 0) {
                appliedMillis = last;
            }
            long elapsed = random.nextInt(20) == 0 ? random.nextLong(30_000 * MILLI) : random.nextLong(60 * MILLI);
            long read = readAfter(elapsed, appliedMillis);
            assertThat(read).isBetween(last, appliedMillis + 1_000);
            assertThat(read - last).isLessThanOrEqualTo(100);
            last = read;
        }
    }

    @Test
    void replacementsThatRegisterDuringASuspensionPreventSelfPreservation() {
        StateMachineDriver registry = StateMachineDriver.started();
        ExpirySuspension suspension = new ExpirySuspension(Duration.ofSeconds(5));
        RegistryClock suspended = new RegistryClock(TICK_NANOS, suspension);
        suspended.start(registry.timeMillis(), 0);
        suspension.start(new Suspension(SuspensionCause.CLUSTER_OVERLOAD, List.of("n2"), "n2 is behind"));

        var killed = registry.registerMany("pay", 8, 15_000, 60_000);
        for (int tick = 1; tick <= 20; tick++) {
            registry.advance(suspended.read(registry.timeMillis(), tick * TICK_NANOS) - registry.timeMillis());
        }
        for (int i = 0; i < 5; i++) {
            registry.register("pay/new-" + i);
        }
        registry.advance(15_000);
        registry.expire(killed);

        assertThat(registry.holds("pay")).isFalse();
        assertThat(registry.healthy("pay")).hasSize(5);
    }

    @Test
    void aUsedUpAllowanceReturnsWhileTheNodeIsAFollower() {
        ExpirySuspension suspension = new ExpirySuspension(Duration.ofSeconds(5));
        RegistryClock suspended = new RegistryClock(TICK_NANOS, suspension);
        assertThat(secondsOfAnOverloadedTerm(suspended, suspension, 320)).isBetween(15L, 20L);

        nowNanos += Duration.ofMinutes(10).toNanos();

        assertThat(secondsOfAnOverloadedTerm(suspended, suspension, 100)).isBetween(35L, 45L);
    }

    /** Returns the registry time that passes in a term during which the whole cluster is overloaded. */
    private long secondsOfAnOverloadedTerm(RegistryClock suspended, ExpirySuspension suspension, int seconds) {
        long timeMillis = 0;
        suspended.start(timeMillis, nowNanos);
        for (int tick = 0; tick < seconds * 20; tick++) {
            suspension.start(new Suspension(SuspensionCause.CLUSTER_OVERLOAD, List.of("n2"), "n2 is behind"));
            nowNanos += TICK_NANOS;
            timeMillis = suspended.read(timeMillis, nowNanos);
        }
        suspension.end();
        return timeMillis / 1_000;
    }

    private long readAfter(long nanos, long appliedMillis) {
        nowNanos += nanos;
        return clock.read(appliedMillis, nowNanos);
    }
}
