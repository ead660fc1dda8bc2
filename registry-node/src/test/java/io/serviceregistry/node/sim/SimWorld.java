package io.serviceregistry.node.sim;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The discrete-event core of the simulation: virtual time, seeded randomness, and the queue of scheduled events. */
final class SimWorld {
    static final long MILLI = 1_000_000;

    /** A simulated process, which can be paused and whose scheduled events are discarded when it crashes. */
    interface Process {
        /** Returns a counter that changes on every crash and start. Events scheduled by an earlier incarnation are discarded. */
        long incarnation();

        /**
         * Returns the time until which the process is paused. Events due before then run at that time, in the order in which they were
         * scheduled.
         */
        long pausedUntilNanos();
    }

    private record Event(long atNanos, long order, @Nullable Process process, long incarnation, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final SplittableRandom random;
    private @Nullable AssertionError violation;
    private long nowNanos;
    private long order;

    SimWorld(long seed) {
        this.random = new SplittableRandom(seed);
    }

    long nowNanos() {
        return nowNanos;
    }

    /** Schedules a task that belongs to no process. */
    void after(long nanos, Runnable task) {
        events.add(new Event(nowNanos + nanos, order++, null, 0, task));
    }

    /** Schedules a task of a process. The task is delayed by a pause, and discarded by a crash. */
    void after(long nanos, Process process, Runnable task) {
        events.add(new Event(nowNanos + Math.max(0, nanos), order++, process, process.incarnation(), task));
    }

    /** Advances virtual time, and runs the events that become due. */
    void run(long nanos) {
        long endNanos = nowNanos + nanos;
        for (Event next = events.peek(); next != null && next.atNanos() <= endNanos; next = events.peek()) {
            events.remove();
            nowNanos = next.atNanos();
            execute(next);
        }
        nowNanos = endNanos;
    }

    private void execute(Event event) {
        Process process = event.process();
        if (process != null && process.incarnation() != event.incarnation()) {
            return;
        }
        if (process != null && process.pausedUntilNanos() > nowNanos) {
            events.add(
                    new Event(process.pausedUntilNanos(), event.order(), process, event.incarnation(), event.task()));
            return;
        }
        event.task().run();
        if (violation != null) {
            throw violation;
        }
    }

    /** Fails the run after the current event. Use this where a thrown exception would be swallowed, such as in the callback of a future. */
    void violation(AssertionError error) {
        violation = violation == null ? error : violation;
    }

    /** Returns true with a probability of one in {@code times}. */
    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    /** Returns a random number from 0 up to, but excluding, {@code bound}. */
    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a random duration in nanoseconds, between two bounds given in milliseconds. */
    long between(long fromMillis, long toMillis) {
        return random.nextLong(fromMillis * MILLI, toMillis * MILLI);
    }
}
