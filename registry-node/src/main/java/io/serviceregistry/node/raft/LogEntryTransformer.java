package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.command.LogEntry;

/**
 * A test hook that alters a log entry before it is applied, to show that the checks during apply are needed. Production applies entries
 * unchanged. Called on the apply thread.
 */
interface LogEntryTransformer {
    LogEntryTransformer IDENTITY = (term, entry) -> entry;

    /** Returns the entry to apply. {@code term} is the Raft term of the entry in the log. */
    LogEntry transform(long term, LogEntry entry);
}
