package io.serviceregistry.node.replica;

import io.serviceregistry.node.codec.CommandCodec;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.Replicator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The local log of a replica, which has none. It never leads, and has nothing to serve before it has caught up. */
public final class AbsentLog implements Replicator, LocalLogReader {
    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        return CompletableFuture.failedFuture(new NotProposedException(NotProposedException.Reason.NOT_LEADER));
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return CommandCodec.size(command);
    }

    @Override
    public long committedAtStart() {
        return -1;
    }

    @Override
    public LocalLogReader.End end() {
        return new LocalLogReader.End(0, 0);
    }

    @Override
    public void readAfter(long index, Consumer<LogEntry> reader) {}
}
