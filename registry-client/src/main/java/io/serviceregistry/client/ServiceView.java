package io.serviceregistry.client;

import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.view.LiveServiceView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A local copy of the instances of one service that a watch keeps up to date. It provides the result of {@link RegistryClient#discover}
 * without a remote call.
 *
 * <p>While no node is reachable, the view serves the last known instances, and {@link #age} reports their staleness. Until the first sync
 * it serves the cache file or the fallback addresses, if the query has any; see {@link ServiceSnapshot#source}.
 *
 * <p>An outage never empties the view. An instance is dropped only if the registry reports its removal, or if the registry has lost its
 * data and the instance does not re-register within its TTL, or within five minutes if it has none.
 *
 * <p>This class is thread-safe. Only {@link #awaitSynced} blocks.
 */
public final class ServiceView implements AutoCloseable {

    private final LiveServiceView kept;
    private final ClientRuntime runtime;

    ServiceView(LiveServiceView kept, ClientRuntime runtime) {
        this.kept = kept;
        this.runtime = runtime;
    }

    /** Returns the query of this view. */
    public ViewQuery query() {
        return kept.query();
    }

    /** Returns {@link InstanceWatch#otherNamespaces} for the service of this view. */
    public List<String> otherNamespaces() {
        return kept.watch().otherNamespaces(query().service());
    }

    /** Returns the current snapshot of the service. The same object is returned until the view changes. */
    public ServiceSnapshot current() {
        return kept.current();
    }

    /** Returns the connection state of the watch that updates this view. */
    public WatchState state() {
        return kept.watch().state();
    }

    /** Returns true if this view is in sync and receives every change from a node. */
    public boolean isConnected() {
        return state() instanceof WatchState.Following;
    }

    /**
     * Returns the maximum staleness of this view, which reflects every write acknowledged longer ago than this. For data from the cache
     * file, this is the wall-clock time since the file was written. Empty if the view has no data or only fallback addresses.
     */
    public Optional<Duration> age() {
        return kept.age();
    }

    /** Returns true if the instances come from the mirror of a remote cluster, and the node last reported that mirror as stale. */
    public boolean isStale() {
        return kept.watch().isStale();
    }

    /**
     * Blocks until this view is in sync with the registry. The view keeps reconnecting after a timeout.
     *
     * @return the current snapshot
     * @throws UnavailableException if the timeout elapses or the thread is interrupted
     * @throws RegistryException if the registry rejects the query or denies access
     * @throws IllegalStateException if this view is closed
     */
    public ServiceSnapshot awaitSynced(Duration timeout) {
        BlockingWaits.awaitSynced(kept.watch(), timeout);
        return current();
    }

    /**
     * Returns a future that completes with the current snapshot after the first sync, on a client thread that may block. It fails with a
     * {@link RegistryException} if the registry rejects the query or denies access, and with {@link IllegalStateException} if the view is
     * closed first. Cancelling the future does not close the view.
     */
    public CompletableFuture<ServiceSnapshot> synced() {
        return kept.watch().synced().thenApplyAsync(unused -> current(), runtime.completions());
    }

    /**
     * Adds a listener, which first receives the current snapshot as a change from {@link ServiceSnapshot#NONE}, and then every change
     * without gaps. All listeners of a client share one thread, so a listener that blocks delays the others, but not the views.
     */
    public void addListener(ViewListener listener) {
        kept.addListener(listener, null);
    }

    /**
     * Adds a listener like {@link #addListener(ViewListener)}, whose callbacks run on the given executor. They are sequential and ordered
     * only if the executor runs its tasks that way.
     */
    public void addListener(ViewListener listener, Executor executor) {
        kept.addListener(listener, executor);
    }

    /** Removes a listener. It may still receive notifications that are already queued. */
    public void removeListener(ViewListener listener) {
        kept.removeListener(listener);
    }

    /** Stops updating this view. The last snapshot remains readable. Has no effect if the view is already closed. */
    @Override
    public void close() {
        var unused = runtime.closeView(kept);
    }
}
