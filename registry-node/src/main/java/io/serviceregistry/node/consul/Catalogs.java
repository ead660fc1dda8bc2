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

/** Keeps this node's {@link Catalog} current on one thread, and gives it to callers who pass the gate. Thread-safe, never blocks. */
final class Catalogs {
    static final ReadOptions LOCAL = new ReadOptions(ReadOptions.Level.LOCAL, 0, 0);

    private static final Logger LOG = LoggerFactory.getLogger(Catalogs.class);

    /** Changes are kept a moment after their view is published. After so many looks, a millisecond apart, the view is read whole. */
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

    /** What the gate throws comes in the future too. */
    CompletableFuture<Seen> read(Caller caller, ReadOptions options, Need... needs) {
        return see(() -> reads.view(caller, options, needs));
    }

    /** Returns this node's catalog, unless its state is unusable. */
    Optional<Catalog> findCurrent() {
        return Optional.ofNullable(current);
    }

    /** The same caller before the newest catalog. */
    Seen newest(Seen seen) {
        return new Seen(Objects.requireNonNullElse(current, seen.catalog()), seen.from());
    }

    /** Grows when the state may have been replaced: what was kept of the former one is void. */
    int generation() {
        return generation.get();
    }

    private CompletableFuture<Seen> see(Supplier<CompletableFuture<ReadView>> view) {
        return completedFuture(view)
                .thenCompose(Supplier::get)
                .thenCompose(from -> reach(from.view(), MAX_LOOKS).thenApply(catalog -> new Seen(catalog, from)));
    }

    /** Linearizable: a node that is merely behind must not call a service unknown, nor take a new status for the old one. */
    CompletableFuture<Seen> readToWrite(Caller caller) {
        return see(() -> reads.viewToWrite(caller, namespace));
    }

    /** Catches up with this node's state, and wakes the queries that it affects. Called on the thread after each change. */
    void update(Waits waits) {
        try {
            // If the history lags behind the view, another update follows when it has caught up.
            advance(reads.current(), true).or(this::findCurrent).ifPresent(waits::wake);
        } catch (RuntimeException e) {
            if (current != null && !(e instanceof NotServingException)) {
                LOG.error("The index for Consul's clients failed, and is made anew", e);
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

    /** Empty while the changes are still to come, if the caller is {@code patient}. */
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
