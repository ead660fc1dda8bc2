package io.serviceregistry.node.testkit;

/** Virtual time in which tasks can be scheduled. */
public interface VirtualTimeline {
    /** Returns the current virtual time. */
    long nowNanos();

    /** Schedules a task at the given time. Tasks scheduled for the same time run in submission order. */
    void at(long nanos, Runnable task);
}
