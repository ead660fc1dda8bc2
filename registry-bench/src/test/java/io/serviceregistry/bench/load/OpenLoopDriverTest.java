package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OpenLoopDriverTest {
    private static final long MILLI = 1_000_000L;

    private final Queue<LoadCaller.Completion> inFlight = new ArrayDeque<>();
    private final FailureBackoff backoff = new FailureBackoff();
    private long nowNanos;

    @AfterEach
    void close() {
        backoff.close();
    }

    @Test
    void measuresLatencyFromTheScheduledTime() {
        CallStatistics statistics = new CallStatistics(0, 300 * MILLI);
        OpenLoopDriver loop = loop(1, 300, statistics);
        loop.startDueCalls(); // call 0, due at 0
        nowNanos = 1_000 * MILLI; // a stall: calls 1 and 2 were due at 100 and 200

        completeOne();
        nowNanos = 1_010 * MILLI;
        completeOne();
        nowNanos = 1_020 * MILLI;
        completeOne();

        LoadResult result = statistics.result(nowNanos);
        assertThat(result.calls()).isEqualTo(3);
        assertThat(inFlight).isEmpty();
        // If latency were measured from when the caller became free, the second and third calls would show 10 ms each.
        assertThat(result.latencyNanos().getMinValue() / 1e6).isCloseTo(820, within(1.0));
        assertThat(result.percentileMillis(50)).isCloseTo(910, within(1.0));
        assertThat(result.maxMillis()).isCloseTo(1_000, within(1.0));
    }

    @Test
    void startsCallsOnScheduleWithoutWaitingForResponses() {
        OpenLoopDriver loop = loop(10, 1_000, new CallStatistics(0, 1_000 * MILLI));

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
        OpenLoopDriver loop = loop(10, 250, new CallStatistics(0, 250 * MILLI));
        nowNanos = 10_000 * MILLI;

        assertThat(loop.startDueCalls()).isEqualTo(300 * MILLI);

        assertThat(inFlight).hasSize(3); // the calls due at 0, 100 and 200 ms
    }

    /** Returns a driver that schedules ten calls per second on a fake clock. */
    private OpenLoopDriver loop(int callers, long untilMillis, CallStatistics statistics) {
        LoadCaller caller = inFlight::add;
        List<LoadCaller> all = Collections.nCopies(callers, caller);
        return new OpenLoopDriver(
                all, new FixedRateSchedule(0, 10), untilMillis * MILLI, statistics, () -> nowNanos, backoff);
    }

    private void completeOne() {
        inFlight.remove().onSuccess(1);
    }
}
