package io.serviceregistry.node.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The log that a member finds on its disk when it starts. The {@link LowWaterMark} proves how much of it is committed, so that part is
 * applied without waiting for a leader. Thread-safe.
 */
final class RetainedLog {
    private final RaftServer.Division division;
    private final long markIndex;

    /** @param markIndex the index of the low-water mark before the member starts; -1 if nothing was committed */
    RetainedLog(RaftServer.Division division, long markIndex) {
        this.division = division;
        this.markIndex = markIndex;
    }

    /** Restores the commit index, which Ratis does not persist. A log that ends below the mark is left to the leader. */
    void commitToMark() {
        RaftLog log = division.getRaftLog();
        if (log.getFlushIndex() >= markIndex) {
            log.updateCommitIndex(markIndex, division.getInfo().getCurrentTerm(), false);
        }
    }
}
