package io.serviceregistry.node.time;

/** A source of time. Use the monotonic time to measure durations, and the wall-clock time only for display. Thread-safe. */
public interface Clock {
    /** Returns the monotonic time in nanoseconds. Values are comparable only within this process. */
    long monotonicNanos();

    /** Returns the wall-clock time in milliseconds since the Unix epoch. It may jump forward or backward. */
    long wallMillis();

    /** Returns the CPU time of the calling thread, or the monotonic time if that is not measured. Only differences are meaningful. */
    default long threadCpuNanos() {
        return monotonicNanos();
    }
}
