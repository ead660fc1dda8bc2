package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.raft.storage.RaftConfigurationFile;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Ties the membership that arrives with a snapshot to the index of that snapshot.
 *
 * <p>Each chunk carries the leader's current configuration, whose index is beyond the snapshot after any later election. Ratis 3.3.1 stores
 * it under that index, and drops it again with the next append ({@code ServerState.updateConfiguration}). The follower then falls back to
 * its membership from before the snapshot, and removed members can elect it. This guard therefore lowers the index to that of the snapshot.
 * Using a configuration early is safe: a majority of its voters has the change that led to it, and does not vote for a log that lacks it.
 *
 * <p>Ratis also adopts the configuration with every chunk. An aborted transfer would overwrite the only record of the membership that
 * belongs to the follower's own snapshot. This guard passes it on with the last chunk only, after {@link RaftConfigurationFile} has saved it.
 *
 * <p>Must run inside {@link AppendVoteOrderGuard}, and inside {@link StaleSnapshotChunkGuard}, which needs the original index. Thread-safe.
 */
public final class SnapshotConfigurationGuard extends RequestRewritingGuard {
    private final LongSupplier commitIndex;
    private final RaftConfigurationFile file;
    private final FaultHandler faults;

    public SnapshotConfigurationGuard(LongSupplier commitIndex, RaftConfigurationFile file, FaultHandler faults) {
        this.commitIndex = commitIndex;
        this.file = file;
        this.faults = faults;
    }

    @Override
    Object rewrite(Object message) {
        return message instanceof InstallSnapshotRequestProto chunk && chunk.hasLastRaftConfigurationLogEntryProto()
                ? correct(chunk)
                : message;
    }

    private InstallSnapshotRequestProto correct(InstallSnapshotRequestProto chunk) {
        long snapshotIndex = chunk.getSnapshotChunk().getTermIndex().getIndex();
        LogEntryProto configuration = chunk.getLastRaftConfigurationLogEntryProto();
        // Ratis does not install a snapshot that the commit index covers, and a later configuration comes with the log.
        boolean comesWithLog = configuration.getIndex() > snapshotIndex && commitIndex.getAsLong() >= snapshotIndex;
        if (!chunk.getSnapshotChunk().getDone() || comesWithLog) {
            return chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
        }
        LogEntryProto ofSnapshot = configuration.toBuilder()
                .setIndex(Math.min(configuration.getIndex(), snapshotIndex))
                .build();
        try {
            file.beforeInstall(ofSnapshot);
        } catch (IOException e) {
            faults.onDiskFailure("the membership cannot be written", e);
            throw new UncheckedIOException(e);
        }
        return chunk.toBuilder()
                .setLastRaftConfigurationLogEntryProto(ofSnapshot)
                .build();
    }
}
