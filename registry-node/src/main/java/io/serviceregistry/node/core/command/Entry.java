package io.serviceregistry.node.core.command;

import java.util.List;

/**
 * What a proposer hands to the log at once.
 *
 * @param proposerTerm the term in which it was built
 * @param timeMillis the registry time
 * @param commands applied in this order; none when the entry only carries time
 * @param wallMillis dates the history, and decides nothing; 0 below {@code FeatureLevel.RIGHTS}
 */
public record Entry(long proposerTerm, long timeMillis, List<LoggedCommand> commands, long wallMillis) {
    public Entry {
        commands = List.copyOf(commands);
    }

    /** Without a wall time. */
    public Entry(long proposerTerm, long timeMillis, List<LoggedCommand> commands) {
        this(proposerTerm, timeMillis, commands, 0);
    }

    /** What it says before its commands, at this place in the log. */
    public EntryHeader header(long term, long logIndex) {
        return new EntryHeader(term, logIndex, proposerTerm, timeMillis, wallMillis);
    }
}
