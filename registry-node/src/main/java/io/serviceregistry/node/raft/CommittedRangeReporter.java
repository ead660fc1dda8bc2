package io.serviceregistry.node.raft;

import io.serviceregistry.node.identity.CommittedRange;
import io.serviceregistry.node.identity.IdentityCheck;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Passes the last committed entries of the log to this node's identity. Does no disk I/O. */
record CommittedRangeReporter(RaftServer.Division division, IdentityCheck identity) implements Runnable {
    @Override
    public void run() {
        try {
            RaftLog log = division.getRaftLog();
            TermIndex last = lastCommitted(log);
            if (last != null) {
                identity.onCommitted(rangeUpTo(last, log));
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            if (division.getInfo().isAlive()) { // otherwise the log was closed, which the watchdog reports
                throw e;
            }
        }
    }

    /** Up to the index of an installed snapshot, the log may still have entries that were never committed. */
    private @Nullable TermIndex lastCommitted(RaftLog log) {
        long commit = log.getLastCommittedIndex();
        if (commit > log.getSnapshotIndex()) {
            return log.getTermIndex(commit);
        }
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return snapshot == null ? null : snapshot.getTermIndex();
    }

    /** Finds the first entry of the term by binary search. An earlier entry with the term of a committed one is committed too. */
    static CommittedRange rangeUpTo(TermIndex last, RaftLog log) {
        // The log has no gaps, so if it contains a committed entry, all entries before that one are committed.
        boolean logIsCommitted = last.equals(log.getTermIndex(last.getIndex()));
        long before = -1;
        long first = last.getIndex();
        TermIndex previous = null;
        while (first - before > 1) {
            long middle = before + (first - before) / 2;
            TermIndex entry = log.getTermIndex(middle);
            if (entry != null && entry.getTerm() == last.getTerm()) {
                first = middle;
            } else {
                before = middle;
                previous = entry;
            }
        }
        return new CommittedRange(last.getTerm(), first, last.getIndex(), logIsCommitted && previous != null);
    }
}
