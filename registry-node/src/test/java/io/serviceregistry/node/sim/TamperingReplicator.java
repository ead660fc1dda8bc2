package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.Replicator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A replicator that alters entries before they are proposed, or alters their results, in order to inject a bug. */
record TamperingReplicator(
        Replicator real, UnaryOperator<LogEntry> alterEntry, UnaryOperator<List<CommandResult>> alterResults)
        implements Replicator {
    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        return real.propose(alterEntry.apply(entry)).thenApply(alterResults);
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return real.sizeOf(command);
    }
}
