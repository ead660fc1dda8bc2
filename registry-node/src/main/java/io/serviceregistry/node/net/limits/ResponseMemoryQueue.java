package io.serviceregistry.node.net.limits;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The memory used by one kind of response, and the calls that wait for it. Callers are served round-robin. Guarded by the lock of the
 * {@link ResponseMemoryPool}.
 */
final class ResponseMemoryQueue {
    /** The position of a waiting call in the queue. Each caller gets one ticket per round. */
    record Ticket(MemoryReservation owner, long bytes, long round, long number, long sinceNanos, Runnable onGrant) {}

    final NavigableSet<Ticket> waiting =
            new TreeSet<>(Comparator.comparingLong(Ticket::round).thenComparingLong(Ticket::number));
    long usedBytes;

    private final Map<String, Long> lastRounds = new HashMap<>();
    private long round;
    private long tickets;

    Ticket newTicket(MemoryReservation owner, String caller, long bytes, long nowNanos, Runnable onGrant) {
        long next = lastRounds.merge(caller, round + 1, (last, first) -> Math.max(last + 1, first));
        return new Ticket(owner, bytes, next, tickets++, nowNanos, onGrant);
    }

    Ticket removeFirst() {
        Ticket first = waiting.first();
        waiting.remove(first);
        round = Math.max(round, first.round());
        return first;
    }

    void forgetIdleCallers() {
        lastRounds.values().removeIf(last -> last <= round || waiting.isEmpty());
    }
}
