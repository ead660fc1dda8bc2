package io.serviceregistry.node.testkit;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * A virtual clock that advances only when a test moves it, running scheduled tasks as their time passes. Not thread-safe.
 *
 * <p>Monotonic time starts below zero, as a real monotonic clock may, to expose code that treats zero as "never".
 */
public final class ManualClock implements Clock, VirtualTimeline {
    /** The initial monotonic time of a new clock. */
    public static final long START_NANOS = -Duration.ofHours(1).toNanos();

    private record ScheduledTask(long atNanos, long order, Runnable task) {}

    private final PriorityQueue<ScheduledTask> tasks = new PriorityQueue<>(
            Comparator.comparingLong(ScheduledTask::atNanos).thenComparingLong(ScheduledTask::order));
    private long nowNanos = START_NANOS;
    private long order;

    @Override
    public long monotonicNanos() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return nowNanos / 1_000_000;
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void at(long nanos, Runnable task) {
        tasks.add(new ScheduledTask(Math.max(nanos, nowNanos), order++, task));
    }

    /** Advances the clock, and runs the tasks that become due in order. */
    public void advance(Duration duration) {
        long endNanos = nowNanos + duration.toNanos();
        for (ScheduledTask next = tasks.peek(); next != null && next.atNanos() <= endNanos; next = tasks.peek()) {
            tasks.remove();
            nowNanos = next.atNanos();
            next.task().run();
        }
        nowNanos = endNanos;
    }

    /** Runs the tasks that are due now, without advancing the clock. */
    public void runReady() {
        advance(Duration.ZERO);
    }

    /** Advances the clock without running tasks, which simulates a process pause after which due tasks run late. */
    public void jump(Duration duration) {
        nowNanos += duration.toNanos();
    }
}
