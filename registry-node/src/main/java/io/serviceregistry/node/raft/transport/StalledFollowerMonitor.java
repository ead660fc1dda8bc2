package io.serviceregistry.node.raft.transport;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the followers whose match index stands still while entries wait, and replaces their append streams. Heartbeats use another
 * stream, so they do not show whether a follower still adds to the quorum, and Ratis never gives up a stream that stays open.
 *
 * <p>A replacement loses the data and the acknowledgements in flight, so a follower that is merely slow must be able to outlast it:
 *
 * <ul>
 *   <li><b>Slow disk</b>: each replacement doubles the timeout, which returns to its minimum only after a minute without a stall.
 *   <li><b>Slow link</b>: the timeout starts when the oldest unacknowledged batch would have arrived on the slowest supported link.
 *   <li><b>Snapshot</b>: each acknowledged chunk restarts the timeout. The follower still counts as stalled until it has the snapshot.
 * </ul>
 *
 * <p>Time is measured in {@linkplain #check checks}, so that a pause of the leader is not held against its followers. Thread-safe, and does
 * not block.
 */
public final class StalledFollowerMonitor {
    /** Bandwidth of the slowest supported link: 64 kbit/s. */
    public static final long MIN_BYTES_PER_SECOND = 8_000;

    /** Checks without an acknowledgement after which a follower is stalled. */
    static final int STALL_CHECKS = 5;

    /** Limits the growth of the timeout. By default, the longest exceeds the time after which a follower with a stuck disk exits. */
    private static final int MAX_TIMEOUT_FACTOR = 16;

    static final int RECOVERY_CHECKS = 60;

    /** Replacements without progress after which a follower is lost to the quorum. The last stream lasts longer than an fsync may by default. */
    private static final int MAX_REPLACEMENTS = 4;

    /** Maximum number of batches remembered for a follower. A link that carries more between two checks is not slow. */
    private static final int MAX_BATCHES = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(StalledFollowerMonitor.class);

    private record Batch(long lastIndex, long bytes) {}

    private final long minTimeoutChecks;
    private final Consumer<RaftPeerId> disconnect;
    private final Map<RaftPeerId, Follower> followers = new HashMap<>();
    private long term = -1;
    private long replacements;

    /**
     * @param electionTimeout the maximum election timeout
     * @param disconnect closes the connections to a member without blocking
     */
    public StalledFollowerMonitor(Duration electionTimeout, Consumer<RaftPeerId> disconnect) {
        this.minTimeoutChecks =
                Math.max(STALL_CHECKS, electionTimeout.multipliedBy(2).toSeconds());
        this.disconnect = disconnect;
    }

    /** Records a batch of entries that is about to be sent. It supersedes the batches that it repeats. */
    public synchronized void onSend(long leaderTerm, RaftPeerId id, long firstIndex, long lastIndex, long bytes) {
        Deque<Batch> batches = follower(leaderTerm, id).batches;
        while (!batches.isEmpty() && batches.getLast().lastIndex() >= firstIndex) {
            batches.removeLast();
        }
        if (batches.size() < MAX_BATCHES) {
            batches.addLast(new Batch(lastIndex, bytes));
        }
    }

    /** Records that a follower has acknowledged a chunk of a snapshot. */
    public synchronized void onSnapshotChunk(long leaderTerm, RaftPeerId id) {
        follower(leaderTerm, id).onProgress();
    }

    /**
     * Replaces the streams that are due. Must be called once a second.
     *
     * @param lastIndex the last entry of the leader's log
     * @param positions empty if this node is not the leader
     */
    public void check(long leaderTerm, long lastIndex, List<FollowerPosition> positions) {
        for (RaftPeerId id : findDue(leaderTerm, lastIndex, positions)) {
            LOG.warn("Replacing the append stream to {}: it responds to heartbeats, but acknowledges no entries", id);
            disconnect.accept(id);
        }
    }

    /**
     * Returns the stalled followers, including those that are down.
     *
     * @param positions the current positions, so that a follower that has recovered since the last check is omitted
     */
    public synchronized List<RaftPeerId> stalled(List<FollowerPosition> positions) {
        return positions.stream()
                .filter(position -> {
                    Follower follower = followers.get(position.id());
                    return follower != null && follower.stalledChecks >= STALL_CHECKS && !follower.hasMoved(position);
                })
                .map(FollowerPosition::id)
                .toList();
    }

    /** Returns whether several new streams in a row have not made a follower acknowledge anything. */
    public synchronized boolean isLost(RaftPeerId id) {
        Follower follower = followers.get(id);
        return follower != null && follower.futileReplacements >= MAX_REPLACEMENTS;
    }

    /** Returns the number of streams that this process has replaced. */
    public synchronized long replacements() {
        return replacements;
    }

    private synchronized List<RaftPeerId> findDue(long leaderTerm, long lastIndex, List<FollowerPosition> positions) {
        followers
                .keySet()
                .retainAll(positions.stream().map(FollowerPosition::id).toList());
        List<RaftPeerId> due = new ArrayList<>();
        for (FollowerPosition position : positions) {
            if (follower(leaderTerm, position.id()).check(position, lastIndex)) {
                due.add(position.id());
            }
        }
        replacements += due.size();
        return due;
    }

    private Follower follower(long leaderTerm, RaftPeerId id) {
        if (leaderTerm > term) {
            term = leaderTerm;
            followers.clear();
        }
        return followers.computeIfAbsent(id, any -> new Follower());
    }

    private final class Follower {
        /** The unacknowledged batches on the current stream, oldest first. */
        private final Deque<Batch> batches = new ArrayDeque<>();

        private long matchIndex = -1;
        private long stalledChecks;
        private long checksSinceStall;

        /** The stalled checks on the current stream in which the follower was responsive. */
        private long streamChecks;

        private long timeoutChecks = minTimeoutChecks;
        private int futileReplacements;

        /** A snapshot can lower the match index. A restarted appender resets it to -1, which is no acknowledgement. */
        boolean hasMoved(FollowerPosition position) {
            return position.matchIndex() >= 0 && position.matchIndex() != matchIndex;
        }

        void onProgress() {
            streamChecks = 0;
            futileReplacements = 0;
        }

        /** Returns whether the stream must be replaced now. */
        boolean check(FollowerPosition position, long lastIndex) {
            if (hasMoved(position) || matchIndex >= lastIndex) {
                matchIndex = hasMoved(position) ? position.matchIndex() : matchIndex;
                batches.removeIf(batch -> batch.lastIndex() <= matchIndex);
                stalledChecks = 0;
                onProgress();
            } else {
                stalledChecks++;
                streamChecks += position.responsive() ? 1 : 0;
            }
            checksSinceStall = stalledChecks >= STALL_CHECKS ? 0 : checksSinceStall + 1;
            if (checksSinceStall >= RECOVERY_CHECKS) {
                timeoutChecks = minTimeoutChecks;
            }
            long transferChecks = batches.isEmpty() ? 0 : batches.getFirst().bytes() / MIN_BYTES_PER_SECOND;
            if (streamChecks < transferChecks + timeoutChecks) {
                return false;
            }
            batches.clear();
            streamChecks = 0;
            timeoutChecks = Math.min(2 * timeoutChecks, MAX_TIMEOUT_FACTOR * minTimeoutChecks);
            futileReplacements++;
            return true;
        }
    }
}
