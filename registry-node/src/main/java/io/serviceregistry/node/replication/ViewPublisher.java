package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;

/**
 * Holds the latest catalog view, and lets callers wait for a later one. The apply thread publishes; any thread may read.
 *
 * <p>Waiters are completed on the executor, never on the apply thread.
 */
public final class ViewPublisher {
    private final Waiters byIndex = new Waiters(view -> view.image().logIndex());
    private final Waiters byRevision = new Waiters(view -> view.image().revision());
    private final Executor executor;
    private volatile CatalogView current;

    public ViewPublisher(CatalogView first, Executor executor) {
        this.current = first;
        this.executor = executor;
    }

    /** Returns the catalog view after the last applied log entry. */
    public CatalogView current() {
        return current;
    }

    /** Publishes the view after a log entry. Called by the apply thread. */
    public void publish(CatalogView view) {
        current = view;
        byIndex.wake(view);
        byRevision.wake(view);
    }

    /** Returns a future for a view at or above a log index. Callers must cancel the future if they stop waiting. */
    public CompletableFuture<CatalogView> awaitIndex(long logIndex) {
        return byIndex.await(logIndex);
    }

    /** Returns a future for a view at or above a revision. Callers must cancel the future if they stop waiting. */
    public CompletableFuture<CatalogView> awaitRevision(long revision) {
        return byRevision.await(revision);
    }

    /** The callers that wait for the view to reach a log index or revision, sorted by that target. */
    private final class Waiters {
        private record Waiter(long target, long number, CompletableFuture<CatalogView> done) {}

        private final ToLongFunction<CatalogView> reached;
        private final SortedSet<Waiter> waiters =
                new TreeSet<>(Comparator.comparingLong(Waiter::target).thenComparingLong(Waiter::number));
        private long lastNumber;

        Waiters(ToLongFunction<CatalogView> reached) {
            this.reached = reached;
        }

        CompletableFuture<CatalogView> await(long target) {
            CatalogView now = current;
            if (reached.applyAsLong(now) >= target) {
                return CompletableFuture.completedFuture(now);
            }
            Waiter waiter;
            synchronized (this) {
                waiter = new Waiter(target, ++lastNumber, new CompletableFuture<>());
                waiters.add(waiter);
            }
            // Remove a cancelled waiter immediately, so that it holds no memory until its target is reached.
            var unused = waiter.done().whenComplete((view, failure) -> removeWaiter(waiter));
            // Check again, because a view published between the first check and the add did not wake this waiter.
            wake(current);
            return waiter.done();
        }

        private synchronized void removeWaiter(Waiter waiter) {
            waiters.remove(waiter);
        }

        private synchronized void wake(CatalogView view) {
            while (!waiters.isEmpty() && waiters.first().target() <= reached.applyAsLong(view)) {
                Waiter first = waiters.first();
                waiters.remove(first);
                executor.execute(() -> first.done().complete(view));
            }
        }
    }
}
