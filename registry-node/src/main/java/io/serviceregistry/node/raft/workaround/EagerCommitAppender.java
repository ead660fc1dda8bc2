package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * A log appender that sends a new commit index to its follower promptly, instead of with the next heartbeat.
 *
 * <p>The appender of Ratis 3.3.1 wakes up for every new commit index, but without an entry to send it builds no message until the next
 * heartbeat is due ({@code LogAppenderBase.newAppendEntriesRequest}), half the minimum election timeout later. On an idle cluster, that
 * would delay the follower's apply of the last write, and every linearizable read on it.
 *
 * <p>The message is an ordinary heartbeat. It is sent once per commit index, when the follower is known to have the entries: heartbeats use
 * a separate stream, and one that overtook the entries would have no effect. The next heartbeat makes up for a lost one.
 *
 * <p>While entries are in flight, a heartbeat has no previous log position and so conveys no commit index
 * ({@code LogAppenderBase.newAppendEntriesRequest}, {@code ServerImplUtils.effectiveCommitIndex}). Later entries convey it, or a heartbeat
 * once all are acknowledged. Ratis still sends a heartbeat for each new entry while its window is full; this class sends only those that
 * are due.
 *
 * <p>While a {@link CommitDelay} is active, only new entries and an overdue commit index wake the appender.
 *
 * <p>Confined to the appender's thread, except for {@link #getWaitTimeMs}, {@link #notifyLogAppender} and {@link #announce}.
 */
final class EagerCommitAppender extends CatchUpAppender {
    /**
     * Poll interval while the follower lacks the commit index. Ratis does not wake an appender when its follower catches up with an index
     * that other followers have already committed.
     */
    private static final long POLL_MILLIS = 2;

    private final CommitDelay delay;
    private final AwaitForSignal signal = new RememberedSignal();

    EagerCommitAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower, Clock clock) {
        super(server, leaderState, follower, clock);
        this.delay = new CommitDelay(clock);
    }

    @Override
    public void run() throws IOException {
        transport().commits().add(this);
        try {
            super.run();
        } finally {
            transport().commits().remove(this);
        }
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public void notifyLogAppender() {
        delay.onCommitted(committed());
        if (!delay.isActive() || hasAppendEntries() || (isBehind() && delay.remainingMillis() == 0)) {
            super.notifyLogAppender();
        }
    }

    /** Sends a commit index without delay, unless it has already been sent. */
    void announce(long index) {
        if (delay.want(index)) {
            super.notifyLogAppender();
        }
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
            return null;
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || shouldAnnounceCommit());
        if (request == null) {
            return null;
        }
        AppendEntriesRequestProto limited = CommitIndexGuard.limit(request);
        delay.onCommitSent(limited.getLeaderCommit());
        if (limited.getEntriesCount() > 0) {
            delay.onEntriesSent(
                    limited.getEntries(limited.getEntriesCount() - 1).getIndex());
        }
        return limited.toBuilder()
                .setServerRequest(transport().identify(limited.getServerRequest()))
                .build();
    }

    @Override
    public long getWaitTimeMs() {
        long wait = super.getWaitTimeMs();
        long remaining = delay.remainingMillis();
        if (remaining > 0) {
            return Math.min(wait, remaining);
        }
        if (isBehind() && !hasPendingDataRequests() && isResponsive()) {
            return Math.min(wait, POLL_MILLIS);
        }
        // The next commit will not wake this thread, but is not due before a whole wait has passed.
        return delay.isActive() ? Math.min(wait, CommitDelay.MAX_WAIT_MILLIS) : wait;
    }

    private boolean shouldAnnounceCommit() {
        return isBehind()
                && delay.remainingMillis() == 0
                && !hasPendingDataRequests()
                && !hasAppendEntries()
                && getFollower().getMatchIndex() >= committed();
    }

    private boolean isBehind() {
        long committed = committed();
        return committed > delay.announced() && committed > getFollower().getCommitIndex();
    }

    private long committed() {
        return getRaftLog().getLastCommittedIndex();
    }
}
