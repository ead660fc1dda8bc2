package io.serviceregistry.node.replication;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the deadlines of many calls with a single timer task for the earliest one. Nearly all calls complete in time, so a timer task per
 * call would be wasted work. Thread-safe, never blocks.
 */
public final class DeadlineTracker {
    private static final int MIN_PURGE_SIZE = 32;

    /**
     * Minimum delay before a sweep, per tracked call, because a sweep visits every call. With 100,000 calls, a timeout fires up to 20 ms
     * late.
     */
    private static final long SPACING_NANOS_PER_CALL = 200;

    private record Call(Future<?> result, long deadlineNanos, Runnable onTimeout) {}

    private final Clock clock;
    private final ScheduledExecutorService timer;

    // Guarded by this.
    private final List<Call> calls = new ArrayList<>();
    private int purgeSize = MIN_PURGE_SIZE;
    private @Nullable Future<?> sweep;
    private long sweepAtNanos;

    public DeadlineTracker(Clock clock, ScheduledExecutorService timer) {
        this.clock = clock;
        this.timer = timer;
    }

    /** Runs {@code onTimeout} on the timer thread if {@code result} is not done after {@code timeout}. */
    public synchronized void add(Future<?> result, Duration timeout, Runnable onTimeout) {
        if (calls.size() >= purgeSize) {
            calls.removeIf(call -> call.result().isDone());
            purgeSize = Math.max(MIN_PURGE_SIZE, 2 * calls.size());
        }
        long nowNanos = clock.monotonicNanos();
        long deadlineNanos = nowNanos + timeout.toNanos();
        calls.add(new Call(result, deadlineNanos, onTimeout));
        sweepBy(deadlineNanos, nowNanos);
    }

    private void sweepBy(long deadlineNanos, long nowNanos) {
        long delayNanos = Math.max(deadlineNanos - nowNanos, (calls.size() - 1) * SPACING_NANOS_PER_CALL);
        if (sweep != null) {
            if (sweepAtNanos - nowNanos <= delayNanos) {
                return;
            }
            sweep.cancel(false);
        }
        sweepAtNanos = nowNanos + delayNanos;
        sweep = timer.schedule(() -> removeExpired().forEach(Runnable::run), delayNanos, TimeUnit.NANOSECONDS);
    }

    private synchronized List<Runnable> removeExpired() {
        sweep = null;
        long nowNanos = clock.monotonicNanos();
        long nextNanos = Long.MAX_VALUE;
        List<Runnable> expired = new ArrayList<>();
        int retained = 0;
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            if (call.result().isDone()) {
                continue;
            }
            long remainingNanos = call.deadlineNanos() - nowNanos;
            if (remainingNanos <= 0) {
                expired.add(call.onTimeout());
            } else {
                nextNanos = Math.min(nextNanos, remainingNanos);
                calls.set(retained++, call);
            }
        }
        calls.subList(retained, calls.size()).clear();
        purgeSize = Math.max(MIN_PURGE_SIZE, 2 * retained);
        if (retained > 0) {
            sweepBy(nowNanos + nextNanos, nowNanos);
        }
        return expired;
    }
}
