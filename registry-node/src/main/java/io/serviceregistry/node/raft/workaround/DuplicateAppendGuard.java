package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Prevents a retransmitted append from reverting a membership change.
 *
 * <p>For every append, Ratis 3.3.1 drops all configurations from the index of the first entry on, and then adds those that the
 * request contains ({@code ServerState.updateConfiguration}). If the follower already has the entries, the log is not truncated, so a
 * later configuration stays in the log but is no longer in effect. The follower then counts majorities among former members. If it is
 * elected, it also writes that membership into its first entry.
 *
 * <p>This guard passes such an append to Ratis as a heartbeat that follows the last of the duplicate entries. Ratis makes the same
 * checks of term and log for it, and leaves the configurations alone. The leader receives the reply that it expects for an append.
 *
 * <p>Must run inside {@link AppendVoteOrderGuard}, so that the log does not change after the check, and inside {@link UnsyncedAckGuard}, which
 * withholds the match index until the entries are on disk. Thread-safe.
 */
public record DuplicateAppendGuard(Supplier<RaftServer.Division> division) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Map<Long, Long> lastIndexByCallId = new ConcurrentHashMap<>();
        ServerCall<Q, A> replies = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // the replacement has the same message type
            public void sendMessage(A message) {
                if (message instanceof AppendEntriesReplyProto reply && reply.getIsHearbeat()) {
                    Long lastIndex =
                            lastIndexByCallId.remove(reply.getServerReply().getCallId());
                    super.sendMessage(lastIndex == null ? message : (A) asAppendReply(reply, lastIndex));
                } else {
                    super.sendMessage(message);
                }
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the replacement has the same message type
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                    TermIndex last = TermIndex.valueOf(append.getEntries(append.getEntriesCount() - 1));
                    if (isDuplicateBeforeConfiguration(last)) {
                        lastIndexByCallId.put(append.getServerRequest().getCallId(), last.getIndex());
                        super.onMessage((Q) append.toBuilder()
                                .clearEntries()
                                .setPreviousLog(last.toProto())
                                .build());
                        return;
                    }
                }
                super.onMessage(message);
            }
        };
    }

    /**
     * Returns whether the log already contains the request's entries, followed by a configuration entry. By Raft's log matching property it
     * is enough to check the last entry.
     */
    private boolean isDuplicateBeforeConfiguration(TermIndex last) {
        RaftServer.Division member = division.get();
        try {
            return last.getIndex() < member.getRaftConf().getLogEntryIndex()
                    && member.getRaftLog().contains(last);
        } catch (IllegalStateException e) {
            return false; // The log is closed, and Ratis rejects the request.
        }
    }

    private static AppendEntriesReplyProto asAppendReply(AppendEntriesReplyProto reply, long lastIndex) {
        AppendEntriesReplyProto.Builder builder = reply.toBuilder().setIsHearbeat(false);
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            builder.setMatchIndex(lastIndex).setNextIndex(lastIndex + 1);
        }
        return builder.build();
    }
}
