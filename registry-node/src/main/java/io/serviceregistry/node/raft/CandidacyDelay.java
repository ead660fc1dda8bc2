package io.serviceregistry.node.raft;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node that replays its log from requesting votes, because as the leader it could serve nothing until it has finished. The node
 * still votes. The delay is bounded, because this node may have the only log that can win. Thread-safe, never blocks.
 */
final class CandidacyDelay {
    /** Fewer entries are replayed sooner than the next election attempt would start. */
    static final int MIN_REMAINING_ENTRIES = 200;

    /** Well below the time after which {@link RaftWatchdog} stops a node that has seen no election. */
    static final Duration MAX_DELAY = Duration.ofSeconds(10);

    /** Lets another node reconnect to this one, and make two attempts. */
    private static final int ELECTION_TIMEOUTS = 3;

    private final Duration limit;

    CandidacyDelay(Duration electionTimeoutMax) {
        Duration attempts = electionTimeoutMax.multipliedBy(ELECTION_TIMEOUTS);
        this.limit = attempts.compareTo(MAX_DELAY) < 0 ? attempts : MAX_DELAY;
    }

    /** Returns whether to request no votes now. The first leader ends the delay, so that it affects no failover or leadership transfer. */
    boolean isActive(@Nullable StartupReplay replay, boolean hasSeenLeader) {
        return !hasSeenLeader
                && replay != null
                && replay.remainingEntries() >= MIN_REMAINING_ENTRIES
                && replay.elapsed().compareTo(limit) < 0;
    }
}
