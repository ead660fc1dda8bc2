package io.serviceregistry.bench.load;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Generates open-loop load: calls are scheduled at a fixed rate regardless of earlier responses, like the calls of many independent users.
 * Latency is measured from the scheduled time, not from when a caller became free, so a stall counts against every call that was scheduled
 * during it (no coordinated omission).
 *
 * <p>A call is counted if it was scheduled within the measurement period. If all callers are busy, it waits for the first free one, and the
 * wait is part of its latency. All scheduled calls are made even if that overruns the period; throughput is then computed over the longer
 * time.
 */
public final class OpenLoopDriver {
    private static final long POLL_NANOS = 100_000;

    private final Deque<LoadCaller> idle; // Guarded by itself; the same lock guards next.
    private final FixedRateSchedule schedule;
    private final long untilNanos;
    private final LongSupplier clock;
    private final CallStatistics statistics;
    private final FailureBackoff backoff;
    private final InFlightCounter inFlight = new InFlightCounter();
    private long next;

    OpenLoopDriver(
            List<LoadCaller> callers,
            FixedRateSchedule schedule,
            long untilNanos,
            CallStatistics statistics,
            LongSupplier clock,
            FailureBackoff backoff) {
        this.idle = new ArrayDeque<>(callers);
        this.schedule = schedule;
        this.untilNanos = untilNanos;
        this.statistics = statistics;
        this.clock = clock;
        this.backoff = backoff;
    }

    /**
     * Runs the warm-up and the measurement at a fixed rate, with at most one call in flight per caller. Blocks until the last call has
     * completed.
     */
    public static LoadResult run(List<LoadCaller> callers, double callsPerSecond, LoadPhases phases) {
        long start = System.nanoTime();
        long until = start + phases.total().toNanos();
        CallStatistics statistics = new CallStatistics(start + phases.warmUp().toNanos(), until);
        FixedRateSchedule schedule = new FixedRateSchedule(start, callsPerSecond);
        try (FailureBackoff backoff = new FailureBackoff()) {
            OpenLoopDriver loop = new OpenLoopDriver(callers, schedule, until, statistics, System::nanoTime, backoff);
            for (long wakeAt = loop.startDueCalls(); wakeAt - until < 0; wakeAt = loop.startDueCalls()) {
                LockSupport.parkNanos(wakeAt - System.nanoTime());
            }
            loop.inFlight.awaitZero();
        }
        return statistics.result(Math.max(until, System.nanoTime()));
    }

    /** Starts the calls that are due while idle callers are available, and returns the monotonic time at which to check again. */
    long startDueCalls() {
        while (true) {
            LoadCaller caller;
            long due;
            synchronized (idle) {
                due = schedule.dueNanos(next);
                if (due - untilNanos >= 0 || due - clock.getAsLong() > 0) {
                    return due;
                }
                caller = idle.poll();
                if (caller == null) {
                    return clock.getAsLong() + POLL_NANOS; // A caller that becomes idle starts the call earlier.
                }
                next++;
            }
            inFlight.enter();
            caller.call(new DueCall(caller, due));
        }
    }

    private final class DueCall implements LoadCaller.Completion {
        private final LoadCaller caller;
        private final long dueNanos;

        DueCall(LoadCaller caller, long dueNanos) {
            this.caller = caller;
            this.dueNanos = dueNanos;
        }

        @Override
        public void onSuccess(int items) {
            statistics.recordSuccess(dueNanos, clock.getAsLong() - dueNanos, items);
            releaseCaller();
        }

        @Override
        public void onFailure(String reason) {
            statistics.recordFailure(reason);
            backoff.runAfterDelay(this::releaseCaller);
        }

        private void releaseCaller() {
            synchronized (idle) {
                idle.add(caller);
            }
            startDueCalls(); // Before the decrement, so that the in-flight count stays above zero while calls are due.
            inFlight.exit();
        }
    }
}
