package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A fake single-node log that holds each proposal until the test commits, loses or rejects it. */
public final class ManualReplicator implements Replicator {
    private record Proposal(LogEntry entry, CompletableFuture<List<CommandResult>> results) {}

    private final RegistryState state = new RegistryState(StateImage.empty());
    private final Queue<Proposal> pending = new ArrayDeque<>();
    private final List<LogEntry> proposed = new ArrayList<>();
    private final List<Consumer<ChangeSet>> listeners = new ArrayList<>();
    private final ViewPublisher views;
    private int commandBytes = 100;
    private long index;

    /** Creates an empty log whose view waiters are completed on the calling thread. */
    public ManualReplicator() {
        views = new ViewPublisher(new CatalogView(state.image()), Runnable::run);
    }

    /** Returns the publisher of the views after each applied entry. */
    public ViewPublisher views() {
        return views;
    }

    /** Adds a listener that receives the changes of each entry after its view is published. */
    public void listen(Consumer<ChangeSet> listener) {
        listeners.add(listener);
    }

    /** Sets the size in bytes that is reported for every command. */
    public void setCommandBytes(int bytes) {
        commandBytes = bytes;
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return commandBytes
                + (command.command() instanceof KeyTransaction keys
                        ? keys.operations().stream()
                                .mapToInt(operation -> operation.value().size())
                                .sum()
                        : 0);
    }

    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        Proposal proposal = new Proposal(entry, new CompletableFuture<>());
        pending.add(proposal);
        proposed.add(entry);
        return proposal.results();
    }

    /** Returns all entries proposed so far. */
    public List<LogEntry> proposed() {
        return proposed;
    }

    /** Returns the commands of the most recently proposed entry. */
    public List<Command> lastCommands() {
        return proposed.get(proposed.size() - 1).commands().stream()
                .map(LoggedCommand::command)
                .toList();
    }

    /** Returns the number of entries that are proposed but not yet committed, lost or rejected. */
    public int inFlight() {
        return pending.size();
    }

    /** Commits and applies the oldest pending entry. */
    public List<CommandResult> commit() {
        Proposal proposal = pending.remove();
        List<CommandResult> results = apply(proposal.entry());
        proposal.results().complete(results);
        return results;
    }

    /** Commits and applies all pending entries. */
    public void commitAll() {
        while (!pending.isEmpty()) {
            commit();
        }
    }

    /** Fails the oldest pending entry with an indeterminate outcome. */
    public void lose() {
        pending.remove().results().completeExceptionally(new IndeterminateOutcomeException("lost"));
    }

    /** Discards all pending entries without completing their futures. */
    public void forgetAll() {
        pending.clear();
    }

    /** Fails the oldest pending entry as not proposed. */
    public void reject() {
        pending.remove()
                .results()
                .completeExceptionally(new NotProposedException(NotProposedException.Reason.NOT_LEADER));
    }

    /** Applies an entry directly, as if another node had proposed it. */
    public List<CommandResult> apply(LogEntry entry) {
        index++;
        state.beginEntry(new LogEntryHeader(entry.proposerTerm(), index, entry.proposerTerm(), entry.timeMillis()));
        List<CommandResult> results = new ArrayList<>();
        List<ChangeSet> changes = new ArrayList<>();
        for (LoggedCommand command : entry.commands()) {
            RegistryState.ApplyResult applied = state.apply(command);
            results.add(applied.result());
            if (applied.changes() != null) {
                changes.add(applied.changes());
            }
        }
        views.publish(new CatalogView(state.image()));
        changes.forEach(change -> listeners.forEach(listener -> listener.accept(change)));
        return results;
    }

    /** Applies commands at the given registry time, in the term of the last entry or else in term 1. */
    public List<CommandResult> apply(long timeMillis, Command... commands) {
        long term = Math.max(1, state.image().scalars().term());
        return apply(new LogEntry(
                term,
                timeMillis,
                List.of(commands).stream().map(LoggedCommand::internal).toList()));
    }
}
