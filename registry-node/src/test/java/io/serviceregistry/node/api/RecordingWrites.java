package io.serviceregistry.node.api;

import io.serviceregistry.node.api.cluster.LeaseRenewalSubmitter;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A fake single-node log that records each submitted command, applies it immediately and publishes the resulting view. */
public final class RecordingWrites implements CommandSubmitter, LeaseRenewalSubmitter {
    /** A submitted command with its write queue and timeout. */
    public record Submitted(WritePriority lane, LoggedCommand command, Duration timeout) {}

    private final List<Submitted> submitted = new ArrayList<>();
    private StateMachineDriver registry = StateMachineDriver.started();
    private final ViewPublisher views = new ViewPublisher(view(), Runnable::run);
    private volatile Consumer<ChangeSet> onChange = changes -> {};
    private volatile Consumer<CatalogView> onReplacement = view -> {};
    private final TopicWaiters waiters = new TopicWaiters(Runnable::run);
    private @Nullable RuntimeException failure;
    private Runnable beforeNextWrite = () -> {};

    @Override
    public synchronized CompletableFuture<CommandResult> submit(
            WritePriority lane, LoggedCommand command, Duration timeout) {
        Runnable overtaking = beforeNextWrite;
        beforeNextWrite = () -> {};
        overtaking.run();
        submitted.add(new Submitted(lane, command, timeout));
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        RegistryState.ApplyResult applied = registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0);
        views.publish(view());
        waiters.publish(applied.topics());
        if (applied.changes() != null) {
            onChange.accept(applied.changes());
        }
        return CompletableFuture.completedFuture(applied.result());
    }

    @Override
    public CompletableFuture<CommandResult> renew(long[] leaseIds, long rightsBefore) {
        return submit(
                WritePriority.RENEWAL,
                LoggedCommand.internal(new RenewLeases(leaseIds, rightsBefore)),
                Duration.ofSeconds(1));
    }

    /** Runs a task once, after the next write has been admitted and before it is applied. */
    public synchronized void beforeNextWrite(Runnable task) {
        beforeNextWrite = task;
    }

    /** Makes all further writes fail with the given exception. */
    public synchronized void failWith(RuntimeException exception) {
        failure = exception;
    }

    /** Changes the registry state directly, bypassing the API, and publishes the new view. */
    public synchronized void change(Consumer<StateMachineDriver> change) {
        change.accept(registry);
        views.publish(view());
        onReplacement.accept(view());
    }

    /** Replaces the registry with an empty one at the given feature level. Must precede all writes. */
    public synchronized void startOverAt(int level) {
        registry = StateMachineDriver.startedAt(level);
        views.publish(view());
    }

    /** Sets the listeners for the changes of submitted commands, and for views that result from {@link #change}. */
    public void setListeners(Consumer<ChangeSet> changes, Consumer<CatalogView> replacements) {
        onChange = changes;
        onReplacement = replacements;
    }

    /** Returns all submissions so far. */
    public synchronized List<Submitted> submitted() {
        return List.copyOf(submitted);
    }

    /** Returns the most recent submission. */
    public synchronized Submitted last() {
        return submitted.get(submitted.size() - 1);
    }

    /** Returns the most recently submitted command. */
    public Command lastCommand() {
        return last().command().command();
    }

    /** Returns the requests that wait for a change of a lock, session or key. Submitted commands wake them. */
    public TopicWaiters waiters() {
        return waiters;
    }

    public ViewPublisher views() {
        return views;
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
