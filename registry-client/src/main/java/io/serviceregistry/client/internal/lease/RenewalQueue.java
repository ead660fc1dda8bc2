package io.serviceregistry.client.internal.lease;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The leases that wait for their next renewal, ordered by due time. Confined to the scheduler's thread. */
final class RenewalQueue {
    private static final int MAX_STALE_ENTRIES = 1_000; // allowed in addition to one per lease

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();

    /** Schedules a lease's next renewal. Any earlier entry of the lease becomes stale. */
    void schedule(TrackedLease lease, long atNanos) {
        Entry due = new Entry(atNanos, lease);
        lease.due = due;
        entries.add(due);
    }

    /** Makes a lease's entry stale, and removes all stale entries if they far outnumber the remaining leases. */
    void cancel(TrackedLease lease, int remainingLeases) {
        lease.due = null;
        if (entries.size() > 2 * remainingLeases + MAX_STALE_ENTRIES) {
            entries.removeIf(due -> due.lease.due != due); // or a long TTL would retain dropped leases for hours
        }
    }

    /** Removes and returns the next lease that is due by the given time, or returns null if there is none. */
    @Nullable
    TrackedLease pollDueBy(long nanos) {
        while (!entries.isEmpty() && entries.peek().atNanos - nanos <= 0) {
            Entry next = entries.poll();
            if (next.lease.due == next) { // otherwise dropped or rescheduled since
                next.lease.due = null;
                return next.lease;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the time of the earliest entry, or the fallback if the queue is empty. */
    long earliestNanos(long fallback) {
        Entry first = entries.peek();
        return first == null ? fallback : first.atNanos;
    }

    /** An entry in the queue of due renewals. Compared by identity, because a lease may also have stale entries with the same time. */
    static final class Entry implements Comparable<Entry> {
        final long atNanos;
        final TrackedLease lease;

        Entry(long atNanos, TrackedLease lease) {
            this.atNanos = atNanos;
            this.lease = lease;
        }

        @Override
        public int compareTo(Entry other) {
            return Long.compare(atNanos - other.atNanos, 0); // nanoTime may wrap around
        }
    }
}
