package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.CatalogReads;
import io.serviceregistry.node.service.NotServingException;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.ReadView;
import io.serviceregistry.node.service.StatePoint;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's {@link Catalog} up to date on one thread, and returns it to requests that pass admission control. Thread-safe and
 * non-blocking.
 */
final class Catalogs {
    static final ReadOptions LOCAL = new ReadOptions(ReadOptions.Level.LOCAL, 0, 0);

    private static final Logger LOG = LoggerFactory.getLogger(Catalogs.class);

    /**
     * Maximum number of polls of the change history, 1 ms apart, before the catalog is rebuilt from scratch. Changes reach the history
     * shortly after their view is published.
     */
    private static final int MAX_LOOKS = 5_000;

    private final CatalogReads reads;
    private final String namespace;
    private final ScheduledExecutorService thread;
    private final AtomicInteger generation = new AtomicInteger();
    private volatile @Nullable Catalog current;

    Catalogs(CatalogReads reads, String namespace, ScheduledExecutorService thread) {
        this.reads = reads;
        this.namespace = namespace;
        this.thread = thread;
    }

    String namespace() {
        return namespace;
    }

    /** Authorizes the caller and returns the catalog at the requested consistency. Admission errors fail the future and are not thrown. */
    CompletableFuture<Seen> read(Caller caller, ReadOptions options, Need... needs) {
        return see(() -> reads.view(caller, options, needs));
    }

    /** Returns this node's catalog, or empty if the node's state is unusable. */
    Optional<Catalog> findCurrent() {
        return Optional.ofNullable(current);
    }

    /** Returns the newest catalog with the same caller's permissions. */
    Seen newest(Seen seen) {
        return new Seen(Objects.requireNonNullElse(current, seen.catalog()), seen.from());
    }

    /** Returns a counter that increases whenever the state may have been replaced, which invalidates cached responses. */
    int generation() {
        return generation.get();
    }

    private CompletableFuture<Seen> see(Supplier<CompletableFuture<ReadView>> view) {
        return completedFuture(view)
                .thenCompose(Supplier::get)
                .thenCompose(from -> reach(from.view(), MAX_LOOKS).thenApply(catalog -> new Seen(catalog, from)));
    }

    /**
     * Returns the catalog on which a write is based. The read is linearizable, so that a lagging node neither reports a service as unknown
     * nor skips a status change as redundant.
     */
    CompletableFuture<Seen> readToWrite(Caller caller) {
        return see(() -> reads.viewToWrite(caller, namespace));
    }

    /**
     * Updates the catalog to this node's current state and wakes the affected blocking queries. Called on the catalog's thread after each
     * change.
     */
    void update(Waits waits) {
        try {
            // If the change history lags behind the view, another update follows when it has caught up.
            advance(reads.current(), true).or(this::findCurrent).ifPresent(waits::wake);
        } catch (RuntimeException e) {
            if (current != null && !(e instanceof NotServingException)) {
                LOG.error("Failed to update the catalog index of the Consul API; rebuilding it", e);
            }
            current = null;
            waits.wakeAll();
        }
    }

    private CompletableFuture<Catalog> reach(CatalogView view, int looks) {
        Catalog known = current;
        if (known != null && known.revision() >= StatePoint.of(view).revision()) {
            return completedFuture(known);
        }
        Executor soon = task -> {
            var unused = thread.schedule(task, looks == MAX_LOOKS ? 0 : 1, TimeUnit.MILLISECONDS);
        };
        return CompletableFuture.supplyAsync(() -> advance(view, looks > 0), soon)
                .thenCompose(reached -> reached.isPresent() ? completedFuture(reached.get()) : reach(view, looks - 1));
    }

    /**
     * Advances the catalog to the view's revision. If the change history has not caught up yet, returns empty if {@code patient} is true,
     * and otherwise rebuilds the catalog.
     */
    private Optional<Catalog> advance(CatalogView view, boolean patient) {
        Catalog known = current;
        long revision = StatePoint.of(view).revision();
        if (known != null && known.revision() >= revision) {
            return Optional.of(known);
        }
        List<ChangeSet> changes = known == null || !patient
                ? null
                : reads.findChanges(known.revision(), revision).orElse(null);
        if (known == null || changes == null) {
            generation.incrementAndGet();
            current = Catalog.of(namespace, reads.current());
        } else if (changes.size() == revision - known.revision()) {
            current = known.after(changes, view);
        } else {
            return Optional.empty();
        }
        return Optional.ofNullable(current);
    }
}
