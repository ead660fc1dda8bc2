package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.replication.LocalLogReader;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The log entries on this member's disk at startup. The {@link DurableLogIndexFile} proves how many of them are committed, so those are
 * applied without waiting for a leader. Thread-safe.
 *
 * @param committedAtStart the index of the low-water mark before the member starts; -1 if nothing was committed
 */
public record StartupLogReader(RaftServer.Division division, long committedAtStart) implements LocalLogReader {

    /** Restores the commit index, which Ratis does not persist. Does nothing if the log ends below the low-water mark. */
    public void commitToMark() {
        RaftLog log = division.getRaftLog();
        if (log.getFlushIndex() >= committedAtStart) {
            log.updateCommitIndex(committedAtStart, division.getInfo().getCurrentTerm(), false);
        }
    }

    @Override
    public End end() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? new End(0, RaftLog.INVALID_LOG_INDEX) : new End(last.getTerm(), last.getIndex());
    }

    @Override
    public void readAfter(long index, Consumer<LogEntry> reader) throws IOException {
        RaftLog log = division.getRaftLog();
        long end = log.getNextIndex();
        for (long next = index + 1; next < end; next++) {
            LogEntryProto logged = log.get(next); // null if a leader has replaced it meanwhile
            if (logged != null && logged.hasStateMachineLogEntry()) {
                reader.accept(LogEntryCodec.decode(
                        logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
            }
        }
    }
}
