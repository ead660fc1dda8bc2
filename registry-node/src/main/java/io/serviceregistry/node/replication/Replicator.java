package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Appends entries to the replicated Raft log. */
public interface Replicator {
    /**
     * Proposes a log entry. Called by one thread; blocks no longer than an in-memory append.
     *
     * @return a future for one result per command, completed once the entry is committed and applied on this node. It fails with
     *     {@link NotProposedException} if the entry will never be applied, or with {@link IndeterminateOutcomeException}. Completed on the
     *     apply thread, so continuations must not block
     */
    CompletableFuture<List<CommandResult>> propose(LogEntry entry);

    /** Returns the encoded size of a command in a log entry, in bytes. */
    int sizeOf(LoggedCommand command);
}
