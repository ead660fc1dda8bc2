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
    private final FederatedCatalog federation;
    private final String namespace;
    private final CatalogReadSource localSource;
    private final T local;
    private final BiFunction<String, CatalogReadSource, T> create;
    private final Map<CatalogReadSource, T> mirrors = new ConcurrentHashMap<>();
    private final AtomicBoolean listening = new AtomicBoolean();

    /** {@code create} returns the state for the name of a remote and its mirror. */
    public PerClusterState(
            FederatedCatalog federation,
            String namespace,
            CatalogReadSource localSource,
            T local,
            BiFunction<String, CatalogReadSource, T> create) {
        this.federation = federation;
        this.namespace = namespace;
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
        CatalogReadSource source = federation.catalog(cluster, namespace);
        if (source.equals(localSource)) {
            return cluster.isEmpty() ? local : get("");
        }
        T known = mirrors.get(source);
        return known != null ? known : add(cluster.isEmpty() ? nameOf(source) : cluster, source);
    }

    /** Returns the state for the cluster that a view comes from. */
    public T of(AuthorizedReadView from) {
        return from.origin().isLocal() ? local : get(from.origin().remoteName());
    }

    /** Returns the states of the mirrors that have been used. */
    public Collection<T> mirrors() {
        return mirrors.values();
    }

    private T add(String remote, CatalogReadSource source) {
        if (listening.compareAndSet(false, true)) {
            var unused = federation.onMirrorsChange(this::dropRemoved);
        }
        T state = mirrors.computeIfAbsent(source, first -> create.apply(remote, source));
        dropRemoved(); // the listener may have run before the state was added
        return state;
    }

    private String nameOf(CatalogReadSource source) {
        return findName(source)
                .orElseThrow(() -> ClusterNotMirroredException.unknownNamespace("that is its home", namespace));
    }

    private void dropRemoved() {
        mirrors.keySet().removeIf(source -> findName(source).isEmpty());
    }

    private Optional<String> findName(CatalogReadSource source) {
        return federation.remotes(namespace).stream()
                .filter(remote -> isMirrorOf(remote, source))
                .findFirst();
    }

    private boolean isMirrorOf(String remote, CatalogReadSource source) {
        try {
            return federation.catalog(remote, namespace).equals(source);
        } catch (ClusterNotMirroredException removed) {
            return false;
        }
    }
}
