package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The local catalog together with the mirrors of remote clusters, as protocols read them. Thread-safe and non-blocking. */
public interface FederatedCatalog {
    /** Returns the names of the remote clusters that mirror a namespace, in failover order. */
    List<String> remotes(String namespace);

    /**
     * Returns the catalog of a namespace in one cluster. The result for a mirror is the same object until the mirror is removed, and it
     * is unavailable afterwards. Its views have no leases, and are authorized by the local grants.
     *
     * @param cluster the name of a remote or the id of the local cluster. Empty selects the mirror of the namespace's home if there is
     *     one, and otherwise the local catalog
     * @throws io.serviceregistry.node.api.error.ClusterNotMirroredException if there is no such remote, or it does not mirror the namespace
     */
    CatalogReadSource catalog(String cluster, String namespace);

    /**
     * Admits one read, and returns the candidates for failover: the local view first, then the synchronized mirrors of the namespace in
     * failover order. Needs no quorum. If the home of the namespace is a remote, there is no local view.
     */
    CompletableFuture<FailoverCandidates> candidates(ApiCaller caller, String namespace, RequiredPermission... needs);

    /**
     * Adds a listener that runs when the failover order may have changed without a change of any instance: a mirror was added, removed or
     * first synchronized, became fresh or stale, or has a new priority. The listener must not block or throw.
     *
     * @return a task that removes the listener
     */
    Runnable onMirrorsChange(Runnable listener);
}
