package io.serviceregistry.client;

import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A watch of the instances that match a query. If its node fails, the watch resumes on another node from its last revision, until it is
 * closed. During an outage of any length it keeps serving the last known instances.
 *
 * <p>This class is thread-safe.
 */
public final class InstanceWatch implements AutoCloseable {

    private final ReconnectingWatch kept;
    private final Executor completions;

    InstanceWatch(ReconnectingWatch kept, Executor completions) {
        this.kept = kept;
        this.completions = completions;
    }

    /** Returns the query of this watch. */
    public WatchQuery query() {
        return kept.query();
    }

    /** Returns the last known matching instances, or {@link WatchedInstances#NONE} before the first sync. Never blocks. */
    public WatchedInstances current() {
        return kept.current();
    }

    /** Returns {@link #current()} together with the cluster that those instances came from. Never blocks. */
    public ClusterResult<WatchedInstances> currentInCluster() {
        return kept.currentInCluster();
    }

    /**
     * Returns the revision of the first snapshot that this watch received after the registry was last restored or recreated, or 0 if it has
     * seen neither. Instances that are missing from that snapshot may still be running. Call this method after {@link #current()}.
     */
    public long restoredAtRevision() {
        return kept.restoredAtRevision();
    }

    /**
     * If a service of the query did not exist at the last snapshot, and nothing has changed since, returns up to 10 namespaces in which the
     * caller may discover a service of that name.
     */
    public List<String> otherNamespaces(String service) {
        return kept.otherNamespaces(service);
    }

    /** Returns the current connection state of this watch. */
    public WatchState state() {
        return kept.state();
    }

    /**
     * Returns the maximum staleness of {@link #current()}, which reflects every write acknowledged longer ago than this. Empty until a node
     * has reported the staleness.
     */
    public Optional<Duration> age() {
        return kept.age();
    }

    /** Returns true if the instances come from the mirror of a remote cluster, and the node last reported that mirror as stale. */
    public boolean isStale() {
        return kept.isStale();
    }

    /**
     * Blocks until this watch is in sync with the registry. The watch keeps reconnecting after a timeout.
     *
     * @return the matching instances
     * @throws UnavailableException if the timeout elapses or the thread is interrupted
     * @throws RegistryException if the registry rejects the query or denies access
     * @throws IllegalStateException if this watch is closed
     */
    public WatchedInstances awaitSynced(Duration timeout) {
        BlockingWaits.awaitSynced(kept, timeout);
        return current();
    }

    /**
     * Returns a future that completes with the matching instances after the first sync, on a client thread that may block. It fails with a
     * {@link RegistryException} if the registry rejects the query or denies access, and with {@link IllegalStateException} if the watch is
     * closed first. Cancelling the future does not close the watch.
     */
    public CompletableFuture<WatchedInstances> synced() {
        return kept.synced().thenApplyAsync(unused -> current(), completions);
    }

    /** Stops this watch. Has no effect if it is already closed. */
    @Override
    public void close() {
        var unused = kept.close();
    }
}
