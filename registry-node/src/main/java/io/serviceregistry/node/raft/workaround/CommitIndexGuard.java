package io.serviceregistry.node.raft.workaround;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Prevents a follower from committing an entry that the request has not matched against the leader's log.
 *
 * <p>If a request has no previous entry, Ratis 3.3.1 calculates as if the previous index were 0 instead of -1 ({@code
 * ServerImplUtils.effectiveCommitIndex}). Such a heartbeat commits the follower's entry 0, and an append of the entries 0 to n commits
 * its entry n + 1, whichever leader wrote them. A node that led briefly in the first election then considers its own entry 0 committed,
 * and rejects the leader's forever.
 *
 * <p>Followers apply the limit to what they receive, and leaders to what they send, so that either may run an older version. Stateless.
 */
public final class CommitIndexGuard extends RequestRewritingGuard {
    /** Returns the request with a commit index of at most the last index that it matches. */
    static AppendEntriesRequestProto limit(AppendEntriesRequestProto request) {
        long matched = lastMatchedIndex(request);
        return request.getLeaderCommit() <= matched
                ? request
                : request.toBuilder().setLeaderCommit(matched).build();
    }

    private static long lastMatchedIndex(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() > 0) {
            return request.getEntries(request.getEntriesCount() - 1).getIndex();
        }
        return request.hasPreviousLog() ? request.getPreviousLog().getIndex() : RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    Object rewrite(Object message) {
        return message instanceof AppendEntriesRequestProto append ? limit(append) : message;
    }
}
