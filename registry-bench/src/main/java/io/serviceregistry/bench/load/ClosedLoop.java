package io.serviceregistry.bench.load;

import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Generates closed-loop load: each caller sends its next request as soon as it has a response, so concurrency is fixed and the system
 * determines the throughput. A caller backs off briefly after a failure.
 *
 * <p>A call is counted if it completes within the measurement period, regardless of when it started, so all parts of the period have equal
 * weight.
 */
public final class ClosedLoop {
    private final long untilNanos;
    private final Tally tally;
    private final Underway underway = new Underway();
    private final Pauses pauses = new Pauses();

    private ClosedLoop(long untilNanos, Tally tally) {
        this.untilNanos = untilNanos;
        this.tally = tally;
    }

    /** Runs the warm-up and the measurement, and blocks until the last call has completed. */
    public static LoadResult run(List<Caller> callers, Phases phases) {
        long begin = System.nanoTime();
        long until = begin + phases.total().toNanos();
        Tally tally = new Tally(begin + phases.warmUp().toNanos(), until);
        ClosedLoop loop = new ClosedLoop(until, tally);
        try (loop.pauses) {
            for (Caller caller : callers) {
                loop.underway.began();
                loop.new Turns(caller).next();
            }
            for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            loop.underway.awaitNone();
        }
        return tally.result(until);
    }

    /** The request loop of one caller. Counts as in flight from its first call until its last call completes. */
    private final class Turns implements Caller.Completion {
        private final Caller caller;
        private long beganNanos; // Visible to the callback thread through the transport's synchronization.

        Turns(Caller caller) {
            this.caller = caller;
        }

        void next() {
            long now = System.nanoTime();
            if (now - untilNanos >= 0) {
                underway.ended();
                return;
            }
            beganNanos = now;
            caller.call(this);
        }

        @Override
        public void succeeded(int items) {
            long now = System.nanoTime();
            tally.succeeded(now, now - beganNanos, items);
            next();
        }

        @Override
        public void failed(String reason) {
            tally.failed(reason);
            pauses.after(this::next);
        }
    }
}
