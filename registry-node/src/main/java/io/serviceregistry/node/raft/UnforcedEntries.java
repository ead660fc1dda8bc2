package io.serviceregistry.node.raft;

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
 * Keeps a follower from acknowledging entries that are in its memory alone.
 *
 * <p>Ratis 3.3.0 waits for the disk only with entries that are new to its log ({@code SegmentedRaftLog.appendImpl}). Entries that come
 * a second time are acknowledged at once. On one stream that answer waits behind the first; after a broken connection the leader sends
 * on another, and would count a majority with the write on one disk. And an entry that replaces another counts as forced when it is
 * merely written, if more wait behind it: a truncation leaves {@code SegmentedRaftLogWorker.WriteLogTasks.index} where it was.
 *
 * <p>Such an answer goes out without its index, unless the entries are known to be on the disk. The leader then counts nothing, as for a
 * heartbeat, and the answer to its next entry covers them. Nothing waits here.
 *
 * <p>To stand behind {@link TermOrderGuard}, so that the log does not change between the look and the append. Thread-safe.
 */
final class UnforcedEntries implements ServerInterceptor {
    private final Supplier<RaftLog> log;

    /** Of the last leader whose entries replaced others. Until the disk has cut those off, they count in the flush index. */
    private final AtomicLong replacingTerm = new AtomicLong();

    /** Of the last leader of whom a new entry has been written, and so all that the disk had to do before is done. */
    private final AtomicLong writtenTerm = new AtomicLong();

    UnforcedEntries(Supplier<RaftLog> log) {
        this.log = log;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Set<Long> repeated = ConcurrentHashMap.newKeySet(); // by their call ids, until they are answered
        AtomicLong leaderTerm = new AtomicLong(); // one for a stream; an answer may name the term before it
        ServerCall<Q, A> answers = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // an answer of the same type
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply && !reply.getIsHearbeat()
                                ? (A) honest(
                                        reply,
                                        leaderTerm.get(),
                                        repeated.remove(reply.getServerReply().getCallId()))
                                : message);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(answers, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                    leaderTerm.compareAndSet(0, append.getLeaderTerm());
                    if (!hasNews(append)) {
                        repeated.add(append.getServerRequest().getCallId());
                    }
                }
                super.onMessage(message);
            }
        };
    }

    private boolean hasNews(AppendEntriesRequestProto append) {
        try {
            for (LogEntryProto entry : append.getEntriesList()) {
                TermIndex held = log.get().getTermIndex(entry.getIndex());
                if (held == null) {
                    return true; // or behind a snapshot, and refused
                }
                if (held.getTerm() != entry.getTerm()) {
                    replacingTerm.accumulateAndGet(append.getLeaderTerm(), Math::max);
                    return true;
                }
            }
            return false;
        } catch (IllegalStateException e) {
            return false; // the log is closed, and Ratis will say so
        }
    }

    private AppendEntriesReplyProto honest(AppendEntriesReplyProto reply, long leaderTerm, boolean isRepeated) {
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
