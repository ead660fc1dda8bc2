package io.serviceregistry.node.raft;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether to take a snapshot before a configured threshold is reached, because replaying the log would cost more than loading the
 * state. Such a snapshot only shortens the next start, so it gets a small share of the disk writes and of the CPU time. Thread-safe.
 */
final class EarlySnapshotPolicy {
    /** Fewer entries are replayed quickly, however small the state is. */
    static final int MIN_ENTRIES = 500;

    /** The minimum also grows with {@code raft.snapshot-commands}, so that raising that setting makes all snapshots rarer. */
    private static final int CONFIGURED_COMMANDS_PER_MIN_ENTRY = 20;

    /** Replaying a command in a new JVM takes roughly as long as loading this many bytes of a snapshot. */
    private static final int SNAPSHOT_BYTES_PER_COMMAND = 512;

    /** The log must have caused this many times the disk writes of a snapshot. */
    private static final int LOG_WRITES_PER_SNAPSHOT = 8;

    /** The fsync of an entry writes at least one page. */
    private static final int PAGE_BYTES = 4_096;

    /** Ratio of pause to the CPU time of the last write. Elapsed time would postpone snapshots whenever the machine is busy. */
    private static final int PAUSE_PER_CPU_TIME = 50;

    /** Lets a follower load a received snapshot and fetch the entries after it, before another snapshot causes a purge. */
    static final Duration PAUSE_AFTER_TRANSFER = Duration.ofMinutes(1);

    private final long minEntries;
    private final AtomicLong notBeforeNanos;
    private volatile long snapshotBytes;

    EarlySnapshotPolicy(long configuredCommands, long nowNanos) {
        this.minEntries = Math.max(MIN_ENTRIES, configuredCommands / CONFIGURED_COMMANDS_PER_MIN_ENTRY);
        this.notBeforeNanos = new AtomicLong(nowNanos + BackgroundSnapshots.MIN_PAUSE.toNanos());
    }

    /** Returns whether a snapshot is due, given what was applied since the last one. */
    boolean isDue(long entries, long commands, long bytes, long nowNanos) {
        long logWrites = entries * PAGE_BYTES + 2 * bytes; // Ratis fills a segment with zeros first
        return entries >= minEntries
                && Math.max(entries, commands) * SNAPSHOT_BYTES_PER_COMMAND >= snapshotBytes
                && logWrites >= LOG_WRITES_PER_SNAPSHOT * snapshotBytes
                && nowNanos - notBeforeNanos.get() >= 0;
    }

    /** Records the size of the newest snapshot, and the CPU time of writing it, which is 0 if it was loaded. */
    void onSnapshot(long bytes, long cpuNanos, long nowNanos) {
        snapshotBytes = bytes;
        postponeUntil(nowNanos + Math.max(BackgroundSnapshots.MIN_PAUSE.toNanos(), PAUSE_PER_CPU_TIME * cpuNanos));
    }

    /** Records that the node is catching up. A snapshot would slow that down, and be outdated at once. */
    void onBacklog(long nowNanos) {
        postponeUntil(nowNanos + BackgroundSnapshots.MIN_PAUSE.toNanos());
    }

    /** Records that a part of a snapshot is being sent to a follower. */
    void onTransfer(long nowNanos) {
        postponeUntil(nowNanos + PAUSE_AFTER_TRANSFER.toNanos());
    }

    private void postponeUntil(long nanos) {
        notBeforeNanos.accumulateAndGet(nanos, (current, next) -> next - current > 0 ? next : current);
    }
}
