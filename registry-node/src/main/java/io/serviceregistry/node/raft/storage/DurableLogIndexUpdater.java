package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * A periodic task that raises the {@link DurableLogIndexFile} to the highest index that is both committed and fsynced on this node. The mark lags
 * by at most one period.
 *
 * <p>Raft never removes such entries, because every later leader has them too. Uncommitted entries may be truncated, so they do not count.
 * Neither does a term that is not yet persisted.
 */
public record DurableLogIndexUpdater(DurableLogIndexFile lowWater, RaftServer.Division division, FaultHandler faults)
        implements Runnable {

    @Override
    public void run() {
        RaftLog log = division.getRaftLog();
        long index = Math.min(log.getFlushIndex(), log.getLastCommittedIndex());
        try {
            long term =
                    division.getRaftStorage().getMetadataFile().getMetadata().getTerm();
            lowWater.raise(new Mark(term, index));
        } catch (IOException e) {
            faults.onDiskFailure("the low-water mark cannot be written", e);
        }
    }
}
