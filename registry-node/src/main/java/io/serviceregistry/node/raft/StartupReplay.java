package io.serviceregistry.node.raft;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks and logs the replay of the entries that this node had committed before it started. Thread-safe, never blocks. */
final class StartupReplay {
    private static final Logger LOG = LoggerFactory.getLogger(StartupReplay.class);
    private static final long POLL_MILLIS = 50;
    private static final long LOG_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    private final long entries;
    private final long lastIndex;
    private final LongSupplier appliedIndex;
    private final Clock clock;
    private final long startNanos;

    /** @param snapshotIndex the index of the loaded snapshot, or -1 if there is none */
    StartupReplay(long snapshotIndex, long lastIndex, LongSupplier appliedIndex, Clock clock) {
        this.entries = Math.max(0, lastIndex - snapshotIndex);
        this.lastIndex = lastIndex;
        this.appliedIndex = appliedIndex;
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
    }

    /** Describes the progress for operators, or returns empty if the replay has finished. */
    Optional<String> progress() {
        long remaining = remainingEntries();
        return remaining == 0
                ? Optional.empty()
                : Optional.of("it is replaying its log (" + (entries - remaining) + " of " + entries + " entries)");
    }

    /** Logs the start now, and the progress and the end on {@code timer}. Does nothing if there is nothing to replay. */
    void startLogging(ScheduledExecutorService timer) {
        if (entries > 0) {
            LOG.info("Replaying {} log entries, up to index {}", entries, lastIndex);
            poll(timer, startNanos);
        }
    }

    private void poll(ScheduledExecutorService timer, long loggedAtNanos) {
        long remaining = remainingEntries();
        long nowNanos = clock.monotonicNanos();
        if (remaining == 0) {
            LOG.info("Replayed {} log entries in {} ms", entries, TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos));
            return;
        }
        boolean isDue = nowNanos - loggedAtNanos >= LOG_EVERY_NANOS;
        if (isDue) {
            LOG.info("Replaying the log: {} of {} entries", entries - remaining, entries);
        }
        var unused =
                timer.schedule(() -> poll(timer, isDue ? nowNanos : loggedAtNanos), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private long remainingEntries() {
        return Math.max(0, Math.min(entries, lastIndex - appliedIndex.getAsLong()));
    }
}
