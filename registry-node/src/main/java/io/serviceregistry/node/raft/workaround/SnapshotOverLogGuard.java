package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.reflect.RatisInternals;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * Prepares the log of a follower for a received snapshot. Ratis 3.3.1 assumes that the log writer is idle and that the log ends before the
 * snapshot ({@code SegmentedRaftLogWorker.syncWithSnapshot}). Neither need be true on a slow disk:
 *
 * <ul>
 *   <li>Ratis discards the writer's queue without completing its tasks. Replies on a stream are sent in order, so that stream never
 *       acknowledges an entry again, and the follower starts no election. If a discarded task was to create a segment, the member closes
 *       itself. This guard waits until the writer is idle. The flush index does not show that, because it ignores queued truncations
 *       and purges.
 *   <li>Ratis keeps the entries after the snapshot, but moves the writer's position back to the snapshot, so the next append closes the
 *       member. A log that contains the snapshot's last entry also contains all earlier ones. This guard commits them, as etcd does, and
 *       Ratis then replies that it does not need the snapshot.
 * </ul>
 *
 * <p>Both are done for the first chunk, which may save the transfer, and for the last, because entries can arrive in between. Must run
 * inside {@link AppendVoteOrderGuard}, which keeps further entries out, and outside {@link SnapshotConfigurationGuard}, which reads the
 * commit index. Blocks on disk I/O, but without the division lock. Thread-safe.
 */
public final class SnapshotOverLogGuard extends RequestRewritingGuard {
    private static final long POLL_MILLIS = 100; // how often a waiter checks whether the member has closed

    private final Supplier<RaftServer.Division> division;

    public SnapshotOverLogGuard(Supplier<RaftServer.Division> division) {
        this.division = division;
    }

    @Override
    Object rewrite(Object message) {
        if (message instanceof InstallSnapshotRequestProto request && request.hasSnapshotChunk()) {
            SnapshotChunkProto chunk = request.getSnapshotChunk();
            if ((chunk.getRequestIndex() == 0 || chunk.getDone()) && isForThisGroup(request)) {
                prepare(division.get(), TermIndex.valueOf(chunk.getTermIndex()));
            }
        }
        return message;
    }

    private boolean isForThisGroup(InstallSnapshotRequestProto request) {
        return ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId())
                .equals(division.get().getMemberId().getGroupId());
    }

    private static void prepare(RaftServer.Division member, TermIndex snapshot) {
        RaftLog log = member.getRaftLog();
        CompletableFuture<?> idle = RatisInternals.resolve().afterQueuedWrites(log);
        while (!idle.isDone() && member.getInfo().isAlive()) {
            var unused = idle.copy()
                    .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        // Ratis rejects the chunk if the member has closed.
        if (member.getInfo().isAlive() && log.contains(snapshot)) {
            log.updateCommitIndex(snapshot.getIndex(), snapshot.getTerm(), false);
        }
    }
}
