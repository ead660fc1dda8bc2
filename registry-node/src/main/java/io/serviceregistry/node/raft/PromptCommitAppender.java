package io.serviceregistry.node.raft;

import io.serviceregistry.node.time.Clock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Tells a follower at once that what it holds is committed, and not only with the next entry or heartbeat.
 *
 * <p>Ratis 3.3.0 means to: its appender wakes up for every new commit index. But without an entry to send it makes no message
 * before the next heartbeat is due ({@code LogAppenderBase.newAppendEntriesRequest}), half the least election timeout later.
 * After a quiet moment a follower would apply the last write so much later than the leader, and every linearizable read on it
 * would wait as long.
 *
 * <p>The message is a heartbeat as any other. It is sent once for each commit index, when the follower is known to hold the
 * entries: heartbeats have a stream of their own, and one that came before them would change nothing. One that is lost is
 * made up for by the next.
 *
 * <p>While entries are on their way a heartbeat says nothing: Ratis gives it no place in the log, and so no commit index ({@code
 * LogAppenderBase.newAppendEntriesRequest}, {@code ServerImplUtils.effectiveCommitIndex}). The entries that follow say it, or a
 * heartbeat once all are answered. Yet Ratis sends one for each new entry while as many are on their way as may be; here those
 * alone are sent that are due.
 *
 * <p>Used by one thread, that of the appender, as Ratis' own; {@link #getWaitTimeMs} may be called by any.
 */
final class PromptCommitAppender extends CatchUpAppender {
    /** Ratis does not wake an appender when its follower has caught up with a commit index that others have made. */
    private static final long LOOK_MILLIS = 2;

    private volatile long announced = -1;

    PromptCommitAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower, Clock clock) {
        super(server, leaderState, follower, clock);
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
            return null;
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || hasNews());
        if (request == null) {
            return null;
        }
        AppendEntriesRequestProto limited = CommitIndexGuard.limit(request);
        announced = Math.max(announced, limited.getLeaderCommit());
        return limited;
    }

    @Override
    public long getWaitTimeMs() {
        long wait = super.getWaitTimeMs();
        return isBehind() && !hasPendingDataRequests() && isAnswering() ? Math.min(wait, LOOK_MILLIS) : wait;
    }

    private boolean hasNews() {
        return isBehind()
                && !hasPendingDataRequests()
                && !hasAppendEntries()
                && getFollower().getMatchIndex() >= committed();
    }

    private boolean isBehind() {
        long committed = committed();
        return committed > announced && committed > getFollower().getCommitIndex();
    }

    private long committed() {
        return getRaftLog().getLastCommittedIndex();
    }
}
