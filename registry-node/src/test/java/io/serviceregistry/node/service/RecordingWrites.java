package io.serviceregistry.node.service;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RenewLeases;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.replication.Writes;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A fake single-node log that records each submitted command, applies it immediately and publishes the resulting view. */
public final class RecordingWrites implements Writes, Renewals {
    /** A submitted command with its write queue and timeout. */
    public record Submitted(Lane lane, LoggedCommand command, Duration budget) {}

    private final List<Submitted> submitted = new ArrayList<>();
    private final LoggedRegistry registry = LoggedRegistry.started();
    private final Views views = new Views(view(), Runnable::run);
    private volatile Consumer<ChangeSet> onChange = changes -> {};
    private volatile Consumer<CatalogView> onReplacement = view -> {};
    private @Nullable RuntimeException failure;

    @Override
    public synchronized CompletableFuture<Result> submit(Lane lane, LoggedCommand command, Duration budget) {
        submitted.add(new Submitted(lane, command, budget));
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        RegistryState.Applied applied = registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0);
        views.publish(view());
        if (applied.changes() != null) {
            onChange.accept(applied.changes());
        }
        return CompletableFuture.completedFuture(applied.result());
    }

    @Override
    public CompletableFuture<Result> renew(long[] leaseIds, long rightsBefore) {
        return submit(
                Lane.RENEWAL, LoggedCommand.internal(new RenewLeases(leaseIds, rightsBefore)), Duration.ofSeconds(1));
    }

    /** Makes all further writes fail with the given exception. */
    public synchronized void failWith(RuntimeException exception) {
        failure = exception;
    }

    /** Changes the registry state directly, bypassing the API, and publishes the new view. */
    public synchronized void change(Consumer<LoggedRegistry> change) {
        change.accept(registry);
        views.publish(view());
        onReplacement.accept(view());
    }

    /** Sets the listeners for the changes of submitted commands, and for views that result from {@link #change}. */
    public void tell(Consumer<ChangeSet> changes, Consumer<CatalogView> replacements) {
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

    public Views views() {
        return views;
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
