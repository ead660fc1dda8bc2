package io.serviceregistry.node.core.command;

/**
 * The log position and timestamps of a log entry.
 *
 * @param term the Raft term of the entry
 * @param proposerTerm the term in which the entry was created; if it differs from {@code term}, the entry does not advance registry time
 * @param timeMillis the registry time assigned by the proposer
 */
public record LogEntryHeader(long term, long logIndex, long proposerTerm, long timeMillis, long wallMillis) {
    /** Creates a header without a wall-clock time. */
    public LogEntryHeader(long term, long logIndex, long proposerTerm, long timeMillis) {
        this(term, logIndex, proposerTerm, timeMillis, 0);
    }
}
