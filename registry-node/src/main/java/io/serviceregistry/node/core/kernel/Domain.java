package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.Change;
import java.util.List;

/**
 * A part of the replicated state with its own commands, tables, change events and share of the state digest. The {@link StateMachineKernel}
 * calls its domains in a fixed order, on the apply thread.
 */
public interface Domain {
    /** Registers a handler for each command of this domain. */
    void registerHandlers(CommandHandlers handlers);

    /** Called at the start of each log entry, after registry time has advanced. Must not cause change events. */
    default void onEntry() {}

    /** Removes the values whose expiry time has passed. Called when the leader's {@code EndDue} command is applied. */
    default void removeExpired() {}

    /** Adds this domain's change events to the list. Called after every command, because a command may affect several domains. */
    default void collectChanges(LoggedCommand command, List<Change> changes) {}

    /** Returns this domain's share of the state digest. A new domain must return 0 until it is used, to match older versions. */
    long digest();
}
