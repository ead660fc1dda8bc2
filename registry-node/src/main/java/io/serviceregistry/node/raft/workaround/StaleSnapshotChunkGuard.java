package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Prevents a delayed snapshot chunk from reverting a membership change.
 *
 * <p>Each chunk carries the leader's configuration at the time of sending. Ratis 3.3.1 adopts and stores that configuration regardless of
 * the chunk's outcome, even if it has rejected the sender ({@code SnapshotInstallationHandler.installSnapshotImpl}). The node would then
 * count majorities among former members, and could become a second leader.
 *
 * <p>A chunk is stale if its term is over, or if its leader has sent a later configuration on another stream. A stale chunk is passed on
 * without its configuration. It is harmless if the term rises after the check, because the chunk could as well have arrived a moment
 * earlier.
 *
 * <p>Must run inside {@link AppendVoteOrderGuard}, which admits chunks and entries one at a time. Thread-safe.
 */
public final class StaleSnapshotChunkGuard extends RequestRewritingGuard {
    private final LongSupplier currentTerm;

    /** The newest configuration received: the term of the leader that sent it, and its index in that leader's log. */
    private TermIndex newest = TermIndex.valueOf(0, 0);

    public StaleSnapshotChunkGuard(LongSupplier currentTerm) {
        this.currentTerm = currentTerm;
    }

    @Override
    Object rewrite(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            for (LogEntryProto entry : append.getEntriesList()) {
                if (entry.hasConfigurationEntry()) {
                    advanceNewest(append.getLeaderTerm(), entry);
                }
            }
        }
        return message instanceof InstallSnapshotRequestProto chunk && isStale(chunk)
                ? chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : message;
    }

    private boolean isStale(InstallSnapshotRequestProto chunk) {
        return chunk.getLeaderTerm() < currentTerm.getAsLong()
                || !advanceNewest(chunk.getLeaderTerm(), chunk.getLastRaftConfigurationLogEntryProto());
    }

    /** Records a received configuration. Returns false if a newer one was received before. */
    private synchronized boolean advanceNewest(long leaderTerm, LogEntryProto members) {
        TermIndex position = TermIndex.valueOf(leaderTerm, members.getIndex());
        boolean isNewest = position.compareTo(newest) >= 0;
        if (isNewest) {
            newest = position;
        }
        return isNewest;
    }
}
