package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;

/**
 * The state machine to which the log is applied. {@link RegistryState} is the only production implementation; tests substitute faulty ones.
 * Confined to the apply thread.
 */
public interface ReplicatedState {
    /** Starts a log entry. Must be called before the entry's commands are applied. */
    void beginEntry(LogEntryHeader entry);

    /** Advances the log position past an entry that has no registry payload, such as a Raft configuration entry. */
    void skipTo(long term, long logIndex);

    /** Applies the next command of the current log entry. */
    ApplyResult apply(LoggedCommand command);

    /** Returns an immutable copy of the current state, in constant time. */
    StateImage image();
}
