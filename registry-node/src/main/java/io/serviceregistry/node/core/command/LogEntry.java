package io.serviceregistry.node.core.command;

import java.util.List;

/**
 * The payload of one Raft log entry: a batch of commands and a timestamp.
 *
 * @param proposerTerm the term in which the entry was created
 * @param timeMillis the registry time
 * @param commands the commands in apply order; empty if the entry only advances registry time
 * @param wallMillis the wall-clock time, used only for timestamps in the change history; 0 below {@code FeatureLevel.ACCESS_CONTROL}
 */
public record LogEntry(long proposerTerm, long timeMillis, List<LoggedCommand> commands, long wallMillis) {
    public LogEntry {
        commands = List.copyOf(commands);
    }

    /** Creates an entry without a wall-clock time. */
    public LogEntry(long proposerTerm, long timeMillis, List<LoggedCommand> commands) {
        this(proposerTerm, timeMillis, commands, 0);
    }

    /** Returns the header of this entry at the given log position. */
    public LogEntryHeader header(long term, long logIndex) {
        return new LogEntryHeader(term, logIndex, proposerTerm, timeMillis, wallMillis);
    }
}
