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
public final class ClosedLoopDriver {
    private final long untilNanos;
    private final CallStatistics statistics;
    private final InFlightCounter inFlight = new InFlightCounter();
    private final FailureBackoff backoff = new FailureBackoff();

    private ClosedLoopDriver(long untilNanos, CallStatistics statistics) {
        this.untilNanos = untilNanos;
        this.statistics = statistics;
    }

    /** Runs the warm-up and the measurement, and blocks until the last call has completed. */
    public static LoadResult run(List<LoadCaller> callers, LoadPhases phases) {
        long start = System.nanoTime();
        long until = start + phases.total().toNanos();
        CallStatistics statistics = new CallStatistics(start + phases.warmUp().toNanos(), until);
        ClosedLoopDriver loop = new ClosedLoopDriver(until, statistics);
        try (loop.backoff) {
            for (LoadCaller caller : callers) {
                loop.inFlight.enter();
                loop.new CallerLoop(caller).next();
            }
            for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            loop.inFlight.awaitZero();
        }
        return statistics.result(until);
    }

    /** The request loop of one caller. Counts as in flight from its first call until its last call completes. */
    private final class CallerLoop implements LoadCaller.Completion {
        private final LoadCaller caller;
        private long startNanos; // Visible to the callback thread through the transport's synchronization.

        CallerLoop(LoadCaller caller) {
            this.caller = caller;
        }

        void next() {
            long now = System.nanoTime();
            if (now - untilNanos >= 0) {
                inFlight.exit();
                return;
            }
            startNanos = now;
            caller.call(this);
        }

        @Override
        public void onSuccess(int items) {
            long now = System.nanoTime();
            statistics.recordSuccess(now, now - startNanos, items);
            next();
        }

        @Override
        public void onFailure(String reason) {
            statistics.recordFailure(reason);
            backoff.runAfterDelay(this::next);
        }
    }
}
