package io.serviceregistry.node.raft;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a chunk of a snapshot that comes late from taking a change of members back.
 *
 * <p>Each chunk carries the members that its leader had when it was sent. Ratis 3.3.0 adopts and stores them whatever it makes of the
 * chunk, even when it has refused its sender ({@code SnapshotInstallationHandler.installSnapshotImpl}). The node would then count
 * majorities among former members, and could lead beside the real leader.
 *
 * <p>A chunk is late when its term is over, or when its leader has told of later members on another stream. It goes on without its
 * members. A term that rises after the look does no harm: the chunk might as well have come a moment earlier.
 *
 * <p>To stand behind {@link TermOrderGuard}, which lets chunks and entries in one at a time. Thread-safe.
 */
final class LateChunks implements ServerInterceptor {
    private final LongSupplier currentTerm;

    /** Of the newest members that were told: the term of the leader that told them, and their place in its log. */
    private TermIndex newest = TermIndex.valueOf(0, 0);

    LateChunks(LongSupplier currentTerm) {
        this.currentTerm = currentTerm;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // a message of the same type
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append) {
                    for (LogEntryProto entry : append.getEntriesList()) {
                        if (entry.hasConfigurationEntry()) {
                            note(append.getLeaderTerm(), entry);
                        }
                    }
                }
                super.onMessage(
                        message instanceof InstallSnapshotRequestProto chunk && isLate(chunk)
                                ? (Q) chunk.toBuilder()
                                        .clearLastRaftConfigurationLogEntryProto()
                                        .build()
                                : message);
            }
        };
    }

    private boolean isLate(InstallSnapshotRequestProto chunk) {
        return chunk.getLeaderTerm() < currentTerm.getAsLong()
                || !note(chunk.getLeaderTerm(), chunk.getLastRaftConfigurationLogEntryProto());
    }

    /** False when newer members were told before. */
    private synchronized boolean note(long leaderTerm, LogEntryProto members) {
        TermIndex told = TermIndex.valueOf(leaderTerm, members.getIndex());
        boolean isNewest = told.compareTo(newest) >= 0;
        if (isNewest) {
            newest = told;
        }
        return isNewest;
    }
}
