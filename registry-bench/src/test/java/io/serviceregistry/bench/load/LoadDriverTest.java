package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

class LoadDriverTest {
    private static final long MILLI = 1_000_000L;

    private final Queue<SimulatedLoadClient.Completion> inFlight = new ArrayDeque<>();
    private long nowNanos;

    @Test
    void measuresLatencyFromTheScheduledTime() {
        LoadDriver loop = loop(1, 300);
        loop.startDueCalls(); // call 0, due at 0
        nowNanos = 1_000 * MILLI; // a stall: calls 1 and 2 were due at 100 and 200

        completeOne();
        nowNanos = 1_010 * MILLI;
        completeOne();
        nowNanos = 1_020 * MILLI;
        completeOne();

        LoadResult result = loop.result();
        assertThat(result.calls()).isEqualTo(3);
        assertThat(inFlight).isEmpty();
        // If latency were measured from when the caller became free, the second and third calls would show 10 ms each.
        assertThat(result.latencyNanos().getMinValue() / 1e6).isCloseTo(820, within(1.0));
        assertThat(result.percentileMillis(50)).isCloseTo(910, within(1.0));
        assertThat(result.maxMillis()).isCloseTo(1_000, within(1.0));
    }

    @Test
    void startsCallsOnScheduleWithoutWaitingForResponses() {
        LoadDriver loop = loop(10, 1_000);

        assertThat(loop.startDueCalls()).isEqualTo(100 * MILLI);
        assertThat(inFlight).hasSize(1);
        nowNanos = 99 * MILLI;
        loop.startDueCalls();
        assertThat(inFlight).hasSize(1);
        nowNanos = 350 * MILLI;
        assertThat(loop.startDueCalls()).isEqualTo(400 * MILLI);
        assertThat(inFlight).hasSize(4);
    }

    @Test
    void schedulesNoCallsAfterTheEnd() {
        LoadDriver loop = loop(10, 250);
        nowNanos = 10_000 * MILLI;

        assertThat(loop.startDueCalls()).isEqualTo(300 * MILLI);

        assertThat(inFlight).hasSize(3); // the calls due at 0, 100 and 200 ms
    }

    /** The caller aborts the run with an exception, so the test does not depend on the speed of the machine. */
    @Test
    @Timeout(60)
    void closedLoopStartsTheNextCallAsSoonAsOneSucceeds() {
        SimulatedLoadClient caller = call -> {
            if (call.number() == 9) {
                throw new IllegalStateException("called ten times");
            }
            call.onSuccess(1);
        };

        assertThatThrownBy(() -> LoadDriver.run(List.of(caller), LoadDriver.CLOSED_LOOP, LoadPhases.ofSeconds(0, 50)))
                .hasMessage("called ten times");
    }

    @ParameterizedTest
    @org.junit.jupiter.params.provider.ValueSource(doubles = {LoadDriver.CLOSED_LOOP, 10_000})
    void makesEachOfAFixedNumberOfCallsOnce(double rate) {
        Queue<Long> numbers = new ConcurrentLinkedQueue<>();

        LoadDriver.runCalls(
                SimulatedLoadClient.copies(3, call -> CompletableFuture.runAsync(() -> numbers.add(call.number()))),
                rate,
                5);

        assertThat(numbers).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void preloadStopsAtTheFirstFailure() {
        SimulatedLoadClient caller = call -> {
            if (call.number() == 2) {
                call.onFailure("OVERLOADED");
            } else {
                call.onSuccess(1);
            }
        };

        assertThatThrownBy(() -> LoadDriver.preload(List.of(caller), 10))
                .hasMessage("only 2 of 10 calls succeeded: {OVERLOADED=1}");
    }

    @Test
    void closeWaitsForTheCallsInFlight() {
        AtomicInteger started = new AtomicInteger();
        LoadDriver driver = LoadDriver.startUntilClosed(
                SimulatedLoadClient.copies(2, call -> {
                    started.incrementAndGet();
                    return CompletableFuture.runAsync(() -> {});
                }),
                1_000);
        Awaitility.await().until(() -> started.get() > 2);

        driver.close();

        assertThat(driver.result().acknowledged()).isEqualTo(started.get());
    }

    /** Returns a driver that schedules ten calls per second on a fake clock. */
    private LoadDriver loop(int callers, long untilMillis) {
        SimulatedLoadClient caller = inFlight::add;
        List<SimulatedLoadClient> all = Collections.nCopies(callers, caller);
        return new LoadDriver(all, 10, new LoadPhases(Duration.ZERO, Duration.ofMillis(untilMillis)), () -> nowNanos);
    }

    private void completeOne() {
        inFlight.remove().onSuccess(1);
    }
}
