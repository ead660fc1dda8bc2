package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable value that is derived from the catalog and kept up to date by a change feed, such as a secondary index. It subscribes on
 * first use, so an unused index costs nothing. Thread-safe and non-blocking.
 */
public abstract class DerivedCatalogIndex<T> implements ChangeSubscriber {

    private record Version<T>(T value, long revision) {}

    private final Function<ChangeSubscriber, ChangeSubscription> subscribe;
    private final NavigableMap<Long, CompletableFuture<T>> waiting = new TreeMap<>();
    private @Nullable ChangeSubscription subscription;
    private volatile @Nullable Version<T> current;

    /** Creates an index that is not built yet. {@code subscribe} chooses the feed, and the executor that builds and updates the index. */
    protected DerivedCatalogIndex(Function<ChangeSubscriber, ChangeSubscription> subscribe) {
        this.subscribe = subscribe;
    }

    /** Builds the value from scratch. */
    protected abstract T build(CatalogView view);

    /** Returns the value after the given changes, which lead to {@code view}. */
    protected abstract T update(T value, List<ChangeSet> changes, CatalogView view);

    /** Called on the index's executor after {@link #find} has a new result. */
    protected void onUpdate() {}

    /** Returns the latest value, which may lag behind the catalog, or empty if the index is not built. */
    public final Optional<T> find() {
        return Optional.ofNullable(current).map(Version::value);
    }

    /** Returns a future for the value at or after a revision that this node has applied. It fails if the index cannot be built. */
    public final CompletableFuture<T> atLeast(long revision) {
        Version<T> latest = current;
        if (latest != null && latest.revision() >= revision) {
            return CompletableFuture.completedFuture(latest.value());
        }
        CompletableFuture<T> reached;
        boolean build;
        synchronized (this) {
            latest = current;
            if (latest != null && latest.revision() >= revision) {
                return CompletableFuture.completedFuture(latest.value());
            }
            build = latest == null && waiting.isEmpty();
            reached = waiting.computeIfAbsent(revision, any -> new CompletableFuture<>());
        }
        if (build) {
            subscription().reset();
        }
        return reached.copy();
    }

    /**
     * Returns a future for the value after all changes that the feed has published so far. Use it instead of {@link #atLeast} for a mirror,
     * whose revision can advance without a change, and can go back.
     */
    public final CompletableFuture<T> latest() {
        return subscription().flush().thenCompose(flushed -> atLeast(0));
    }

    /** Discards the value, and builds it again from the latest view. */
    public final void rebuild() {
        current = null;
        subscription().reset();
    }

    /** Stops updating the value. The index must not be used afterwards. */
    protected final synchronized void unsubscribe() {
        if (subscription != null) {
            subscription.cancel();
        }
    }

    private synchronized ChangeSubscription subscription() {
        if (subscription == null) {
            subscription = subscribe.apply(this);
        }
        return subscription;
    }

    @Override
    public final void onChanges(List<ChangeSet> changes, CatalogView view) {
        Version<T> before = current;
        if (before != null) { // otherwise a reset follows
            publish(update(before.value(), changes, view), view);
        }
    }

    @Override
    public final void onReset(CatalogView view) {
        T built;
        try {
            built = build(view);
        } catch (RuntimeException | Error e) {
            replace(null, Long.MAX_VALUE).forEach(reader -> reader.completeExceptionally(e));
            onUpdate();
            throw e;
        }
        publish(built, view);
    }

    private void publish(T value, CatalogView view) {
        long revision = view.image().revision();
        replace(new Version<>(value, revision), revision).forEach(reader -> reader.complete(value));
        onUpdate();
    }

    /** Replaces the value, and removes and returns the futures that wait for revisions up to the given one. */
    private synchronized List<CompletableFuture<T>> replace(@Nullable Version<T> next, long revision) {
        current = next;
        Collection<CompletableFuture<T>> due = waiting.headMap(revision, true).values();
        List<CompletableFuture<T>> readers = List.copyOf(due);
        due.clear();
        return readers;
    }
}
