package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FederatedCatalog;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * The indexes and caches that a protocol keeps for each cluster whose catalog it serves. The state for a mirror is created on first use,
 * and dropped when the mirror is removed. Thread-safe and non-blocking.
 */
public final class PerClusterState<T> {
    private record Mirror<T>(String namespace, T state) {}

    private final FederatedCatalog federation;
    private final String defaultNamespace;
    private final CatalogReadSource localSource;
    private final T local;
    private final BiFunction<String, CatalogReadSource, T> create;
    private final Map<CatalogReadSource, Mirror<T>> mirrors = new ConcurrentHashMap<>();
    private final AtomicBoolean listening = new AtomicBoolean();
    private volatile Runnable stopListening = () -> {};

    /** {@code create} returns the state for the name of a remote and its mirror. */
    public PerClusterState(
            FederatedCatalog federation,
            String namespace,
            CatalogReadSource localSource,
            T local,
            BiFunction<String, CatalogReadSource, T> create) {
        this.federation = federation;
        this.defaultNamespace = namespace;
        this.localSource = localSource;
        this.local = local;
        this.create = create;
    }

    /**
     * Returns the state for a cluster. An empty name and the id of the local cluster select the mirror of the namespace's home if there is
     * one, and otherwise the local catalog.
     *
     * @throws ClusterNotMirroredException if there is no such remote, or it does not mirror the namespace
     */
    public T get(String cluster) {
        return get(cluster, defaultNamespace);
    }

    /** Like {@link #get(String)}, for any namespace. All namespaces share the state of the local cluster. */
    public T get(String cluster, String namespace) {
        CatalogReadSource source = federation.catalog(cluster, namespace);
        if (source.equals(localSource)) {
            return cluster.isEmpty() ? local : get("", namespace);
        }
        Mirror<T> known = mirrors.get(source);
        return known != null
                ? known.state()
                : add(cluster.isEmpty() ? nameOf(source, namespace) : cluster, namespace, source);
    }

    /** Returns the state for the cluster that a view comes from. */
    public T of(AuthorizedReadView from) {
        return of(from, defaultNamespace);
    }

    public T of(AuthorizedReadView from, String namespace) {
        return from.origin().isLocal() ? local : get(from.origin().remoteName(), namespace);
    }

    /** Returns the states of the mirrors that have been used. */
    public Collection<T> mirrors() {
        return mirrors.values().stream().map(Mirror::state).toList();
    }

    /** Stops following the changes of the mirrors. No other method may run concurrently or later. */
    public void close() {
        stopListening.run();
    }

    private T add(String remote, String namespace, CatalogReadSource source) {
        if (listening.compareAndSet(false, true)) {
            stopListening = federation.onMirrorsChange(this::dropRemoved);
        }
        Mirror<T> mirror =
                mirrors.computeIfAbsent(source, first -> new Mirror<>(namespace, create.apply(remote, source)));
        dropRemoved(); // the listener may have run before the state was added
        return mirror.state();
    }

    private String nameOf(CatalogReadSource source, String namespace) {
        return findName(source, namespace)
                .orElseThrow(() -> ClusterNotMirroredException.unknownNamespace("that is its home", namespace));
    }

    private void dropRemoved() {
        mirrors.entrySet()
                .removeIf(mirror ->
                        findName(mirror.getKey(), mirror.getValue().namespace()).isEmpty());
    }

    private Optional<String> findName(CatalogReadSource source, String namespace) {
        return federation.remotes(namespace).stream()
                .filter(remote -> isMirrorOf(remote, namespace, source))
                .findFirst();
    }

    private boolean isMirrorOf(String remote, String namespace, CatalogReadSource source) {
        try {
            return federation.catalog(remote, namespace).equals(source);
        } catch (ClusterNotMirroredException removed) {
            return false;
        }
    }
}
