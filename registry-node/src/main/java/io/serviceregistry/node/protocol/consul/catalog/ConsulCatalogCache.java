package io.serviceregistry.node.protocol.consul.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.CatalogReader;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadParameters;
import io.serviceregistry.node.api.view.ReadView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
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
 * Keeps this node's {@link ConsulCatalog} up to date on one thread, and returns it to requests that pass admission control. Thread-safe and
 * non-blocking.
 */
public final class ConsulCatalogCache {
    public static final ReadParameters LOCAL = new ReadParameters(ReadParameters.Level.LOCAL, 0, 0);

    private static final Logger LOG = LoggerFactory.getLogger(ConsulCatalogCache.class);

    /**
     * Maximum number of polls of the change history, 1 ms apart, before the catalog is rebuilt from scratch. Changes reach the history
     * shortly after their view is published.
     */
    private static final int MAX_POLLS = 5_000;

    private final CatalogReader reads;
    private final String namespace;
    private final ScheduledExecutorService thread;
    private final AtomicInteger generation = new AtomicInteger();
    private volatile @Nullable ConsulCatalog current;

    public ConsulCatalogCache(CatalogReader reads, String namespace, ScheduledExecutorService thread) {
        this.reads = reads;
        this.namespace = namespace;
        this.thread = thread;
    }

    public String namespace() {
        return namespace;
    }

    /** Authorizes the caller and returns the catalog at the requested consistency. Admission errors fail the future and are not thrown. */
    public CompletableFuture<AuthorizedCatalog> read(
            ApiCaller caller, ReadParameters options, RequiredPermission... needs) {
        return authorize(() -> reads.view(caller, options, needs));
    }

    /** Returns this node's catalog, or empty if the node's state is unusable. */
    public Optional<ConsulCatalog> findCurrent() {
        return Optional.ofNullable(current);
    }

    /** Returns the newest catalog with the same caller's permissions. */
    public AuthorizedCatalog newest(AuthorizedCatalog authorized) {
        return new AuthorizedCatalog(Objects.requireNonNullElse(current, authorized.catalog()), authorized.readView());
    }

    /** Returns a counter that increases whenever the state may have been replaced, which invalidates cached responses. */
    public int generation() {
        return generation.get();
    }

    private CompletableFuture<AuthorizedCatalog> authorize(Supplier<CompletableFuture<ReadView>> view) {
        return completedFuture(view)
                .thenCompose(Supplier::get)
                .thenCompose(readView -> catchUp(readView.view(), MAX_POLLS)
                        .thenApply(catalog -> new AuthorizedCatalog(catalog, readView)));
    }

    /**
     * Returns the catalog on which a write is based. The read is linearizable, so that a lagging node neither reports a service as unknown
     * nor skips a status change as redundant.
     */
    public CompletableFuture<AuthorizedCatalog> readForWrite(ApiCaller caller) {
        return authorize(() -> reads.viewToWrite(caller, namespace));
    }

    /**
     * Updates the catalog to this node's current state and wakes the affected blocking queries. Called on the catalog's thread after each
     * change.
     */
    void update(BlockingQueryWaiters waiters) {
        try {
            // If the change history lags behind the view, another update follows when it has caught up.
            advance(reads.current(), true).or(this::findCurrent).ifPresent(waiters::wake);
        } catch (RuntimeException e) {
            if (current != null && !(e instanceof NotServingException)) {
                LOG.error("Failed to update the catalog index of the Consul API; rebuilding it", e);
            }
            current = null;
            waiters.wakeAll();
        }
    }

    private CompletableFuture<ConsulCatalog> catchUp(CatalogView view, int pollsLeft) {
        ConsulCatalog cached = current;
        if (cached != null && cached.revision() >= StateVersion.of(view).revision()) {
            return completedFuture(cached);
        }
        Executor delayed = task -> {
            var unused = thread.schedule(task, pollsLeft == MAX_POLLS ? 0 : 1, TimeUnit.MILLISECONDS);
        };
        return CompletableFuture.supplyAsync(() -> advance(view, pollsLeft > 0), delayed)
                .thenCompose(
                        reached -> reached.isPresent() ? completedFuture(reached.get()) : catchUp(view, pollsLeft - 1));
    }

    /**
     * Advances the catalog to the view's revision. If the change history has not caught up yet, returns empty if {@code incremental} is true,
     * and otherwise rebuilds the catalog.
     */
    private Optional<ConsulCatalog> advance(CatalogView view, boolean incremental) {
        ConsulCatalog cached = current;
        long revision = StateVersion.of(view).revision();
        if (cached != null && cached.revision() >= revision) {
            return Optional.of(cached);
        }
        List<ChangeSet> changes = cached == null || !incremental
                ? null
                : reads.findChanges(cached.revision(), revision).orElse(null);
        if (cached == null || changes == null) {
            generation.incrementAndGet();
            current = ConsulCatalog.of(namespace, reads.current());
        } else if (changes.size() == revision - cached.revision()) {
            current = cached.withChanges(changes, view);
        } else {
            return Optional.empty();
        }
        return Optional.ofNullable(current);
    }
}
