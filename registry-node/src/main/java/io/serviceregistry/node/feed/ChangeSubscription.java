package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bounded queue between a {@link ChangeFeed} and one subscriber. Thread-safe, never blocks, and throws only a subscriber's {@link Error}. */
public final class ChangeSubscription {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeSubscription.class);

    /** Maximum estimated size of the changes queued behind the first batch: about 50,000 changes. Beyond it, the subscriber is reset. */
    static final long MAX_BACKLOG_BYTES = 32 << 20;

    private final ChangeSubscriber subscriber;
    private final Executor executor;
    private final Supplier<CatalogView> views;
    private final Consumer<ChangeSubscription> onCancel;

    // Guarded by this.
    private List<ChangeSet> queue = new ArrayList<>();
    private @Nullable CatalogView queuedView;
    private long backlogBytes;
    private boolean resetPending;
    private boolean scheduled;
    private List<CompletableFuture<Void>> flushes = new ArrayList<>();

    // Confined to the current delivery.
    private long resetRevision = -1;
    private boolean resetFailed;

    ChangeSubscription(
            ChangeSubscriber subscriber,
            Executor executor,
            Supplier<CatalogView> views,
            Consumer<ChangeSubscription> onCancel) {
        this.onCancel = onCancel;
        this.subscriber = subscriber;
        this.executor = executor;
        this.views = views;
    }

    /** Discards the queued changes, and schedules {@link ChangeSubscriber#onReset} with the latest view. */
    public void reset() {
        synchronized (this) {
            clear(true);
        }
        schedule();
    }

    /** Ends the subscription. Changes that are already queued are still delivered. */
    public void cancel() {
        onCancel.accept(this);
    }

    /** Returns a future that completes once the subscriber has processed the changes and the reset that are queued now. */
    synchronized CompletableFuture<Void> flush() {
        if (!scheduled && queue.isEmpty() && !resetPending) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushes.add(flushed);
        return flushed;
    }

    void offer(List<ChangeSet> changes, CatalogView view) {
        List<ChangeSet> accepted = new ArrayList<>(changes);
        try {
            accepted.removeIf(set -> !subscriber.accepts(set));
        } catch (RuntimeException e) {
            logFailure(e);
            reset();
            return;
        }
        if (!accepted.isEmpty()) {
            enqueue(accepted, view);
            schedule();
        }
    }

    private synchronized void enqueue(List<ChangeSet> changes, CatalogView view) {
        if (!queue.isEmpty()) {
            changes.forEach(set -> backlogBytes += InstanceSizeEstimator.of(set, MAX_BACKLOG_BYTES));
        }
        if (resetPending || backlogBytes > MAX_BACKLOG_BYTES) {
            clear(true); // the view of the reset will include these changes
        } else {
            queue.addAll(changes);
            queuedView = view;
        }
    }

    private void clear(boolean reset) {
        queue = new ArrayList<>();
        queuedView = null;
        backlogBytes = 0;
        resetPending = reset;
    }

    private void schedule() {
        synchronized (this) {
            if (scheduled || (queue.isEmpty() && !resetPending)) {
                return;
            }
            scheduled = true;
        }
        try {
            executor.execute(this::deliver);
        } catch (RejectedExecutionException e) {
            unschedule(takeFlushes()); // the node is stopping, or the next change schedules the delivery again
        }
    }

    /** Ends a delivery. Completes the flushes that preceded it, and also the later ones if nothing is left to deliver. */
    private void unschedule(List<CompletableFuture<Void>> due) {
        synchronized (this) {
            scheduled = false;
            if (queue.isEmpty() && !resetPending) {
                due.addAll(takeFlushes());
            }
        }
        due.forEach(flushed -> flushed.complete(null));
    }

    private synchronized List<CompletableFuture<Void>> takeFlushes() {
        List<CompletableFuture<Void>> taken = flushes;
        flushes = new ArrayList<>();
        return taken;
    }

    /** Delivers one batch or reset. The next one is a new task, so that constant change does not starve the executor's other tasks. */
    private void deliver() {
        boolean reset;
        List<ChangeSet> changes;
        CatalogView view;
        List<CompletableFuture<Void>> due;
        synchronized (this) {
            due = takeFlushes();
            reset = resetPending || resetFailed;
            changes = queue;
            view = reset ? views.get() : Objects.requireNonNull(queuedView);
            clear(false);
        }
        try {
            if (reset) {
                resetRevision = view.image().revision();
                resetFailed = true;
                subscriber.onReset(view);
                resetFailed = false;
            } else {
                // A view is published before its changes, so the view of a reset may already have included some.
                changes.removeIf(set -> set.revision() <= resetRevision);
                if (!changes.isEmpty()) {
                    subscriber.onChanges(changes, view);
                }
            }
        } catch (RuntimeException | Error e) {
            logFailure(e);
            if (!reset) {
                reset(); // a failed reset is not repeated until the next change, so that it cannot spin
            }
            if (e instanceof Error fatal) {
                throw fatal; // stops the node, unless the executor is a scheduler, which discards it
            }
        } finally {
            unschedule(due);
            schedule();
        }
    }

    private void logFailure(Throwable failure) {
        LOG.error(
                "{} failed to process catalog changes, and will be rebuilt from the current state",
                subscriber.getClass().getSimpleName(),
                failure);
    }
}
