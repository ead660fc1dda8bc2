package io.serviceregistry.testkit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Blocking waits, polling and retries for the thread that drives a test or a benchmark. */
public final class Polling {
    /** The default timeout. It is generous, because the nodes, the workload and other programs share the CPU cores. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The default interval between polls, for conditions that are cheap to evaluate. */
    public static final Duration INTERVAL = Duration.ofMillis(10);

    private Polling() {}

    /** Polls a condition until it is true. Returns false if it is still false after {@link #TIMEOUT}. */
    public static boolean until(BooleanSupplier condition) {
        return until(TIMEOUT, condition);
    }

    /** Polls a condition until it is true. Returns false on timeout. */
    public static boolean until(Duration timeout, BooleanSupplier condition) {
        return until(timeout, INTERVAL, condition);
    }

    /** Polls a condition at the given interval until it is true. Returns false on timeout. */
    public static boolean until(Duration timeout, Duration interval, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            LockSupport.parkNanos(Math.min(interval.toNanos(), leftNanos));
        }
        return true;
    }

    /** Polls a condition until it is true. Throws {@link IllegalStateException} after {@link #TIMEOUT}. */
    public static void await(String what, BooleanSupplier condition) {
        await(what, TIMEOUT, INTERVAL, condition);
    }

    /** Polls a condition until it is true. Throws {@link IllegalStateException} on timeout. */
    public static void await(String what, Duration timeout, Duration interval, BooleanSupplier condition) {
        if (!until(timeout, interval, condition)) {
            throw new IllegalStateException("timed out after " + timeout.toSeconds() + " s waiting for " + what);
        }
    }

    /**
     * Repeats an action while it throws an exception of the given type. Throws {@link IllegalStateException} on
     * timeout.
     */
    public static void retry(
            String what,
            Duration timeout,
            Duration interval,
            Class<? extends RuntimeException> retried,
            Runnable action) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                action.run();
                return;
            } catch (RuntimeException e) {
                if (!retried.isInstance(e)) {
                    throw e;
                }
                if (System.nanoTime() - endNanos >= 0) {
                    throw new IllegalStateException("could not " + what + ": " + e.getMessage(), e);
                }
                sleep(interval);
            }
        }
    }

    /** Blocks the calling thread for the given time. */
    public static void sleep(Duration time) {
        sleepUntil(System.nanoTime() + time.toNanos());
    }

    /** Blocks the calling thread until the given {@link System#nanoTime}. */
    public static void sleepUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }
}
