package io.serviceregistry.node.raft.workaround;

import java.io.IOException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;

/**
 * Makes Ratis discard a log that conflicts with a received snapshot.
 *
 * <p>Ratis 3.3.1 never compares the two, and keeps the log segment that extends beyond the snapshot. The uncommitted entries of a deposed
 * leader then remain below the snapshot, where no append replaces them. A restart adopts their configurations, and as a leader the node
 * would send them to other members.
 */
public final class ConflictingLogTruncation {
    private ConflictingLogTruncation() {}

    /**
     * Truncates the log at the snapshot's index if it has an entry of another term there. That entry and the later ones cannot be
     * committed. The remaining log ends before the snapshot, so Ratis purges all of it. Blocks on disk I/O.
     *
     * <p>Must be called on a follower, while no append is in progress, and before Ratis installs the snapshot.
     */
    public static void beforeInstall(RaftLog log, TermIndex snapshot) throws IOException {
        TermIndex entry = log.getTermIndex(snapshot.getIndex());
        if (entry != null && entry.getTerm() != snapshot.getTerm()) {
            IOUtils.getFromFuture(log.truncate(snapshot.getIndex()), () -> "truncating the log at " + entry);
        }
    }
}
