package io.serviceregistry.node.storage.disk;

/**
 * Estimates the age of the oldest unfinished operation by polling two counters, of started and of completed operations. Never
 * overestimates, since the age counts from the poll that first observed the operation. Not thread-safe.
 */
final class DiskBacklogTracker {
    private boolean waiting;
    private long awaited;
    private long sinceNanos;

    /** Records one poll of the counters of started and completed operations. {@code started} decreases if operations are abandoned. */
    void observe(long nowNanos, long started, long done) {
        boolean stillWaits = waiting && done < awaited && awaited <= started;
        if (!stillWaits) {
            waiting = done < started;
            awaited = started;
            sinceNanos = nowNanos;
        }
    }

    /** Returns how long operation {@link #awaited} has been pending, or 0 if no operation is pending. */
    long ageNanos(long nowNanos) {
        return waiting ? nowNanos - sinceNanos : 0;
    }

    /** Returns the counter of started operations at the poll that first observed the oldest pending one. */
    long awaited() {
        return awaited;
    }
}
