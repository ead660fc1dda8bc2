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
public final class OpenLoop {
    private static final long LOOK_AGAIN_NANOS = 100_000;

    private final Deque<Caller> free; // Guarded by itself; the same lock guards next.
    private final Schedule schedule;
    private final long untilNanos;
    private final LongSupplier clock;
    private final Tally tally;
    private final Pauses pauses;
    private final Underway underway = new Underway();
    private long next;

    OpenLoop(List<Caller> callers, Schedule schedule, long untilNanos, Tally tally, LongSupplier clock, Pauses pauses) {
        this.free = new ArrayDeque<>(callers);
        this.schedule = schedule;
        this.untilNanos = untilNanos;
        this.tally = tally;
        this.clock = clock;
        this.pauses = pauses;
    }

    /**
     * Runs the warm-up and the measurement at a fixed rate, with at most one call in flight per caller. Blocks until the last call has
     * completed.
     */
    public static LoadResult run(List<Caller> callers, double callsPerSecond, Phases phases) {
        long begin = System.nanoTime();
        long until = begin + phases.total().toNanos();
        Tally tally = new Tally(begin + phases.warmUp().toNanos(), until);
        Schedule schedule = new Schedule(begin, callsPerSecond);
        try (Pauses pauses = new Pauses()) {
            OpenLoop loop = new OpenLoop(callers, schedule, until, tally, System::nanoTime, pauses);
            for (long look = loop.makeDueCalls(); look - until < 0; look = loop.makeDueCalls()) {
                LockSupport.parkNanos(look - System.nanoTime());
            }
            loop.underway.awaitNone();
        }
        return tally.result(Math.max(until, System.nanoTime()));
    }

    /** Starts the calls that are due while idle callers are available, and returns the monotonic time at which to check again. */
    long makeDueCalls() {
        while (true) {
            Caller caller;
            long due;
            synchronized (free) {
                due = schedule.dueNanos(next);
                if (due - untilNanos >= 0 || due - clock.getAsLong() > 0) {
                    return due;
                }
                caller = free.poll();
                if (caller == null) {
                    return clock.getAsLong() + LOOK_AGAIN_NANOS; // A caller that becomes idle starts the call earlier.
                }
                next++;
            }
            underway.began();
            caller.call(new DueCall(caller, due));
        }
    }

    private final class DueCall implements Caller.Completion {
        private final Caller caller;
        private final long dueNanos;

        DueCall(Caller caller, long dueNanos) {
            this.caller = caller;
            this.dueNanos = dueNanos;
        }

        @Override
        public void succeeded(int items) {
            tally.succeeded(dueNanos, clock.getAsLong() - dueNanos, items);
            ended();
        }

        @Override
        public void failed(String reason) {
            tally.failed(reason);
            pauses.after(this::ended);
        }

        private void ended() {
            synchronized (free) {
                free.add(caller);
            }
            makeDueCalls(); // Before the decrement, so that the in-flight count stays above zero while calls are due.
            underway.ended();
        }
    }
}
