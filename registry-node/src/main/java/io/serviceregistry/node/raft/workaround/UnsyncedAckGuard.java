package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Prevents a follower from acknowledging entries that it has not yet fsynced.
 *
 * <p>Ratis 3.3.1 waits for the disk only for entries that are new to its log ({@code SegmentedRaftLog.appendImpl}), and acknowledges
 * retransmitted entries immediately. On one stream, that reply queues behind the first. After a broken connection, however, the leader
 * retransmits on a new stream, and would count a majority with the write on only one disk. Ratis also treats an entry that replaces another
 * as fsynced once it is written, if more entries are queued behind it, because a truncation does not reset
 * {@code SegmentedRaftLogWorker.WriteLogTasks.index}.
 *
 * <p>This guard removes the match index from a reply unless the entries are known to be on disk. The leader then treats it like a heartbeat
 * reply, and the reply to its next entry covers them. Never blocks.
 *
 * <p>Must run inside {@link AppendVoteOrderGuard}, so that the log does not change between the check and the append. Thread-safe.
 */
public final class UnsyncedAckGuard implements ServerInterceptor {
    private final Supplier<RaftLog> log;

    /**
     * Term of the last leader whose entries replaced others. The flush index counts the replaced entries until they are truncated on disk.
     */
    private final AtomicLong replacingTerm = new AtomicLong();

    /** Term of the last leader for which a new entry has been written, which implies that all earlier disk operations are complete. */
    private final AtomicLong writtenTerm = new AtomicLong();

    public UnsyncedAckGuard(Supplier<RaftLog> log) {
        this.log = log;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Set<Long> repeated = ConcurrentHashMap.newKeySet(); // Call ids of retransmissions that await their reply.
        AtomicLong leaderTerm = new AtomicLong(); // Constant for a stream. A reply may carry the previous term.
        ServerCall<Q, A> replies = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the replacement has the same message type
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply && !reply.getIsHearbeat()
                                ? (A) withholdIfUnsynced(
                                        reply,
                                        leaderTerm.get(),
                                        repeated.remove(reply.getServerReply().getCallId()))
                                : message);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                    leaderTerm.compareAndSet(0, append.getLeaderTerm());
                    if (!hasNewEntries(append)) {
                        repeated.add(append.getServerRequest().getCallId());
                    }
                }
                super.onMessage(message);
            }
        };
    }

    private boolean hasNewEntries(AppendEntriesRequestProto append) {
        try {
            for (LogEntryProto entry : append.getEntriesList()) {
                TermIndex existing = log.get().getTermIndex(entry.getIndex());
                if (existing == null) {
                    return true; // or covered by a snapshot, in which case Ratis rejects it
                }
                if (existing.getTerm() != entry.getTerm()) {
                    replacingTerm.accumulateAndGet(append.getLeaderTerm(), Math::max);
                    return true;
                }
            }
            return false;
        } catch (IllegalStateException e) {
            return false; // the log is closed, and Ratis rejects the request
        }
    }

    private AppendEntriesReplyProto withholdIfUnsynced(
            AppendEntriesReplyProto reply, long leaderTerm, boolean isRepeated) {
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
            return reply;
        }
        if (!isRepeated) {
            writtenTerm.accumulateAndGet(leaderTerm, Math::max);
        }
        boolean onDisk = writtenTerm.get() >= replacingTerm.get() && log.get().getFlushIndex() >= reply.getMatchIndex();
        return onDisk
                ? reply
                : reply.toBuilder().setMatchIndex(RaftLog.INVALID_LOG_INDEX).build();
    }
}
