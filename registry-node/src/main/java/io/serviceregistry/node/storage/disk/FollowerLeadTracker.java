package io.serviceregistry.node.storage.disk;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares how long the leader's disk and its followers take to persist the same entries. Not thread-safe. */
final class FollowerLeadTracker {
    /** On equal disks an entry takes one or two fsyncs, depending on when it arrives. Twice that ratio shows a real difference. */
    private static final int MIN_RATIO = 4;

    /** An entry, when it was first observed, and how long after that each follower had persisted it. */
    private record Sample(long index, long atNanos, Map<String, Long> followerNanos) {}

    /** At most one for each poll since the oldest pending write, which {@code disk.failed-after} limits. */
    private final Deque<Sample> pending = new ArrayDeque<>();

    private final long slowNanos;

    FollowerLeadTracker(Duration slowAfter) {
        this.slowNanos = slowAfter.toNanos();
    }

    /** Records one poll. If an entry is overdue on this node, returns the followers that persisted it in time, and several times faster. */
    List<String> observe(long nowNanos, DiskProgress own, Map<String, Long> acknowledged) {
        pending.removeIf(sample -> sample.index() <= own.logFlushed() || sample.index() > own.logAppended());
        if (own.logAppended()
                > (pending.isEmpty() ? own.logFlushed() : pending.getLast().index())) {
            pending.add(new Sample(own.logAppended(), nowNanos, new HashMap<>()));
        }
        for (Sample sample : pending) {
            acknowledged.forEach((follower, index) -> {
                if (index >= sample.index()) {
                    sample.followerNanos().putIfAbsent(follower, nowNanos - sample.atNanos());
                }
            });
        }
        Sample oldest = pending.peekFirst();
        if (oldest == null || nowNanos - oldest.atNanos() < slowNanos) {
            return List.of();
        }
        long limitNanos = Math.min(slowNanos, (nowNanos - oldest.atNanos()) / MIN_RATIO);
        return acknowledged.keySet().stream()
                .filter(follower -> oldest.followerNanos().getOrDefault(follower, Long.MAX_VALUE) <= limitNanos)
                .toList();
    }
}
