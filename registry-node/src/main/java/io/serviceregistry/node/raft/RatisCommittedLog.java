package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.CommittedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Reads committed entries from Ratis, which has the newest segments in memory. */
record RatisCommittedLog(RaftServer.Division division) implements CommittedLog {
    private static final int ENTRY_OVERHEAD_BYTES = 32;

    @Override
    public List<CommittedLog.Entry> read(long firstIndex, StateImage applied, int maxBytes) throws IOException {
        RaftLog log = division.getRaftLog();
        // Below an installed snapshot, the log may still have entries that were never committed. It has no gaps,
        // so the entries before a committed one are committed.
        TermIndex last = log.getTermIndex(applied.logIndex());
        if (last == null || last.getTerm() != applied.scalars().term()) {
            return List.of();
        }
        List<CommittedLog.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = firstIndex; index <= last.getIndex() && bytes < maxBytes; index++) {
            LogEntryProto logged = log.get(index);
            if (logged == null) {
                break;
            }
            ByteBuffer data = logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
            entries.add(new CommittedLog.Entry(logged.getTerm(), index, data));
            bytes += data.remaining() + ENTRY_OVERHEAD_BYTES;
        }
        return entries;
    }
}
