package io.serviceregistry.node.lease;

import java.util.Arrays;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader's index of leases, ordered by the time at which each must next be checked for expiry.
 *
 * <p>The index is built from the replicated lease table when leadership is gained, extended with new leases, and dropped when leadership is
 * lost, so losing it never loses a lease. Renewals do not update it: a lease is checked at its last known deadline and rescheduled if it
 * was renewed, which costs one check per TTL. The state machine verifies every proposed expiry again.
 *
 * <p>Times are rounded up to slots, which leases with similar deadlines share. Confined to one thread.
 */
final class LeaseExpiryIndex {
    /** Width of a time slot. The index is read once per 50 ms tick, so a finer resolution would gain nothing. */
    static final long SLOT_MILLIS = 64;

    private final SortedMap<Long, LeaseIds> slots = new TreeMap<>();
    private int size;

    /** Schedules an expiry check of a lease at the given registry time, or up to one slot later. */
    void add(long leaseId, long atMillis) {
        long slot = (atMillis + SLOT_MILLIS - 1) / SLOT_MILLIS;
        slots.computeIfAbsent(slot, at -> new LeaseIds()).add(leaseId);
        size++;
    }

    /** Removes and returns a lease of the earliest slot. The index must not be empty. */
    long removeFirst() {
        Long slot = slots.firstKey();
        LeaseIds ids = Objects.requireNonNull(slots.get(slot));
        if (ids.size == 1) {
            slots.remove(slot);
        }
        size--;
        return ids.removeLast();
    }

    /** Returns true if the check of any lease is due. */
    boolean isDue(long nowMillis) {
        return !slots.isEmpty() && slots.firstKey() * SLOT_MILLIS <= nowMillis;
    }

    void clear() {
        slots.clear();
        size = 0;
    }

    /** Returns the number of scheduled lease checks. */
    int size() {
        return size;
    }

    /** A growable list of lease ids that avoids boxing. */
    private static final class LeaseIds {
        private long[] ids = new long[8];
        private int size;

        private void add(long id) {
            if (size == ids.length) {
                ids = Arrays.copyOf(ids, size * 2);
            }
            ids[size++] = id;
        }

        private long removeLast() {
            return ids[--size];
        }
    }
}
