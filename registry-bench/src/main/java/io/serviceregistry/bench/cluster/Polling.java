package io.serviceregistry.bench.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Blocking waits and polling for the thread that drives a test run. */
public final class Polling {
    /** The default timeout. It is generous, because the nodes, the workload and other programs share the CPU cores. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

    private Polling() {}

    /** Polls a condition until it is true. Returns false if it is still false after {@link #TIMEOUT}. */
    public static boolean until(BooleanSupplier condition) {
        return until(TIMEOUT, condition);
    }

    /** Polls a condition until it is true. Returns false on timeout. */
    public static boolean until(Duration timeout, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            LockSupport.parkNanos(Math.min(POLL_NANOS, leftNanos));
        }
        return true;
    }

    /** Blocks the calling thread for the given time. */
    public static void sleep(Duration time) {
        until(time, () -> false);
    }
}
