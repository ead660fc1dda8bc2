package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeavyCommandPacerTest {
    private final HeavyCommandPacer pacer = new HeavyCommandPacer();

    @ParameterizedTest
    @CsvSource({"100, 300", "60000, 3000"})
    void pausesForThreeTimesTheLastCommandButAtMostThreeSeconds(long commandMillis, long pauseMillis) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        assertThat(pacer.poll(at(0))).isTrue();
        pacer.onProposed(applied, at(0));
        assertThat(pacer.poll(at(commandMillis))).isFalse();

        applied.complete(null);

        assertThat(pacer.poll(at(commandMillis))).isFalse();
        assertThat(pacer.poll(at(commandMillis + pauseMillis - 1))).isFalse();
        assertThat(pacer.poll(at(commandMillis + pauseMillis))).isTrue();
    }

    private static long at(long millis) {
        return ManualClock.START_NANOS + TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
