package io.serviceregistry.node.protocol.consul.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.DerivedCatalogIndex;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Keeps the {@link ConsulCatalog} of the local cluster or of a mirror up to date on one thread, and returns it to requests that pass
 * admission control. Thread-safe and non-blocking.
 */
public final class ConsulCatalogCache extends DerivedCatalogIndex<ConsulCatalog> {

    /** How long a read that can do without a quorum waits for one. Below the usual timeout of a load balancer's health check. */
    private static final Duration QUORUM_PATIENCE = Duration.ofSeconds(1);

    /** How long such a read then waits for a quorum to confirm a denial. An agent must get the denial before it responds by itself. */
    private static final Duration DENIAL_PATIENCE = Duration.ofMillis(20);

    private static final AtomicLong BUILDS = new AtomicLong();

    private final CatalogReadSource source;
    private final boolean mirrored;
    private final String namespace;
    private final AtomicBoolean wasAvailable = new AtomicBoolean(true);
    private volatile long generation = BUILDS.incrementAndGet();
    private volatile boolean changed = true; // whether the last update has affected this namespace
    private volatile Runnable listener = () -> {};
    private volatile Runnable stopListening = () -> {};

    public ConsulCatalogCache(CatalogReadSource source, boolean mirrored, String namespace, Executor thread) {
        super(subscriber -> source.subscribe(subscriber, thread));
        this.source = source;
        this.mirrored = mirrored;
        this.namespace = namespace;
    }

    /** Builds the catalog, and {@linkplain #listen calls} {@code onChange}. */
    public void start(Runnable onChange) {
        listen(true, onChange);
        rebuild();
    }

    /**
     * Calls {@code onChange} whenever {@link #findCurrent} may have another result. It must not block or throw. The first authorized read
     * builds the catalog.
     *
     * @param anyChange false to skip the changes that affect only other namespaces
     */
    public void listen(boolean anyChange, Runnable onChange) {
        listener = anyChange
                ? onChange
                : () -> {
                    if (changed) {
                        onChange.run();
                    }
                };
        stopListening = source.onAvailabilityChange(() -> {
            boolean available = source.isAvailable();
            if (wasAvailable.getAndSet(available) != available && available) {
                rebuild(); // the catalog may have been derived from a diverged state
            }
            onChange.run();
        });
    }

    /** Stops updating the catalog, and calling the listener. No request may use it afterwards. */
    public void close() {
        stopListening.run();
        unsubscribe();
        listener = () -> {};
    }

    public boolean isMirrored() {
        return mirrored;
    }

    public String namespace() {
        return namespace;
    }

    /** Authorizes the caller and returns the catalog at the requested consistency. Admission errors fail the future and are not thrown. */
    public CompletableFuture<AuthorizedConsulCatalog> read(
            ApiCaller caller, ReadConsistencyParameters options, RequiredPermission... needs) {
        return authorize(() -> source.view(caller, options, needs));
    }

    /** Reads linearizably if that succeeds promptly. Otherwise returns this node's own catalog, whose view then has an age. */
    public CompletableFuture<AuthorizedConsulCatalog> readEvenWithoutQuorum(
            ApiCaller caller, boolean hasLeader, RequiredPermission... needs) {
        ApiCaller local = caller.withTimeout(DENIAL_PATIENCE);
        if (!hasLeader) {
            return read(local, ReadConsistencyParameters.LOCAL, needs);
        }
        return read(caller.withTimeout(QUORUM_PATIENCE), ReadConsistencyParameters.LINEARIZABLE, needs)
                .exceptionallyCompose(failure -> ApiErrors.cause(failure) instanceof AuthorizationException
                        ? failedFuture(failure)
                        : read(local, ReadConsistencyParameters.LOCAL, needs));
    }

    /**
     * Returns the catalog on which a write is based. The read is linearizable, so that a lagging node neither reports a service as unknown
     * nor skips a status change as redundant.
     */
    public CompletableFuture<AuthorizedConsulCatalog> readForWrite(ApiCaller caller) {
        RequiredPermission need = RequiredPermission.of(AccessVerb.REGISTER, AccessScope.anyServiceOrNodeIn(namespace));
        return authorize(() -> source.viewToWrite(caller, ReadConsistencyParameters.LINEARIZABLE, need));
    }

    /** Returns this node's catalog, or empty if the node's state is unusable. */
    public Optional<ConsulCatalog> findCurrent() {
        return source.isAvailable() ? find() : Optional.empty();
    }

    /** Returns the newest catalog with the same caller's permissions. */
    public AuthorizedConsulCatalog newest(AuthorizedConsulCatalog authorized) {
        return new AuthorizedConsulCatalog(findCurrent().orElse(authorized.catalog()), authorized.readView());
    }

    /** Returns a counter that increases whenever the state may have been replaced, which invalidates cached responses. */
    public long generation() {
        return generation;
    }

    /** Returns the catalog for a view of this cache's cluster, once it includes the changes of that view. */
    public CompletableFuture<AuthorizedConsulCatalog> at(AuthorizedReadView from) {
        long revision = from.state().revision();
        // Until a mirror is first synchronized, its catalog is empty at revision 0, and must not be served.
        return (mirrored ? latest().thenCompose(any -> atLeast(Math.min(1, revision))) : atLeast(revision))
                .thenApply(catalog -> new AuthorizedConsulCatalog(catalog, from));
    }

    private CompletableFuture<AuthorizedConsulCatalog> authorize(Supplier<CompletableFuture<AuthorizedReadView>> view) {
        return completedFuture(view).thenCompose(Supplier::get).thenCompose(this::at);
    }

    @Override
    protected ConsulCatalog build(CatalogView view) {
        changed = true;
        generation = BUILDS.incrementAndGet();
        return ConsulCatalog.of(namespace, new ConsulCatalog.Build(generation, mirrored), view);
    }

    @Override
    protected ConsulCatalog update(ConsulCatalog catalog, List<ChangeSet> changes, CatalogView view) {
        ConsulCatalog next = catalog.withChanges(changes, view);
        changed = next.changeRevisions().anyInstance()
                        != catalog.changeRevisions().anyInstance()
                || view.permissionsRevision() != catalog.view().permissionsRevision()
                || !view.federation()
                        .homeOf(namespace)
                        .equals(catalog.view().federation().homeOf(namespace));
        return next;
    }

    @Override
    protected void onUpdate() {
        listener.run();
    }
}
