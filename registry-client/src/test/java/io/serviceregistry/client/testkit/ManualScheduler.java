package io.serviceregistry.client.testkit;

import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.time.Duration;
import java.util.PriorityQueue;

/** A scheduler whose virtual clock is advanced by the test. Tasks run in order, each exactly at its due time. */
public final class ManualScheduler implements SerialScheduler {

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long nowNanos;
    private long sequence;

    private record Task(long atNanos, long order, Runnable work) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            int byTime = Long.compare(atNanos - other.atNanos, 0);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /** Starts 30 s before the clock overflows, which {@code System.nanoTime} may do too. */
    public ManualScheduler() {
        this(Long.MAX_VALUE - Duration.ofSeconds(30).toNanos());
    }

    public ManualScheduler(long startNanos) {
        this.nowNanos = startNanos;
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        tasks.add(new Task(nowNanos + Math.max(0, delayNanos), sequence++, task));
    }

    /** Runs the tasks that are due now. */
    public void drain() {
        advance(Duration.ZERO);
    }

    /** Advances the clock, and runs the tasks that become due. */
    public void advance(Duration time) {
        long target = nowNanos + time.toNanos();
        for (Task next = tasks.peek(); next != null && next.atNanos - target <= 0; next = tasks.peek()) {
            tasks.remove();
            nowNanos = next.atNanos;
            next.work.run();
        }
        nowNanos = target;
    }

    public int pendingTasks() {
        return tasks.size();
    }
}
