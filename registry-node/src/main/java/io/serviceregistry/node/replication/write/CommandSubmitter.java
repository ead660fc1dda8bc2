package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Submits commands to the replicated log from any node. The leader proposes them, and a follower forwards them to the leader.
 *
 * <p>Thread-safe, never blocks. A command with a request id is retried until its deadline, also across leader changes, and deduplication
 * ensures that it takes effect once.
 */
public interface CommandSubmitter {
    /**
     * Submits a command to the log.
     *
     * @param timeout how long the caller will wait
     * @return a future for the result, which may be a rejection. It fails with {@link NotProposedException} if the command will never be in
     *     the log, or with {@link IndeterminateOutcomeException}. Continuations may encode a response, but must not block
     */
    CompletableFuture<CommandResult> submit(WritePriority priority, LoggedCommand command, Duration timeout);
}
