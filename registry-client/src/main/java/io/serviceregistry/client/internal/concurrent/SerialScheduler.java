package io.serviceregistry.client.internal.concurrent;

/**
 * A clock and a single-threaded task executor. Production code uses a daemon thread, and tests advance the time manually.
 *
 * <p>Tasks run one at a time, in order of their due time. An exception from a task is logged and does not affect other tasks. Tasks are
 * dropped once the scheduler has stopped.
 */
public interface SerialScheduler {

    /** Returns the monotonic time in nanoseconds. Only differences between values are meaningful. */
    long nowNanos();

    /** Queues a task behind those that are already due. Never runs it inline. */
    void execute(Runnable task);

    /** Runs a task after the given delay. */
    void schedule(long delayNanos, Runnable task);
}
