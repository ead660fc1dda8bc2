package io.serviceregistry.node.api.view;

/**
 * The cluster whose catalog a view shows.
 *
 * @param remoteName the name of the remote cluster, or empty for the local cluster
 * @param clusterId the configured id of the remote cluster, or empty for the local cluster
 * @param stale true for a mirror that is older than the configured limit, or whose age is unknown
 */
public record CatalogOrigin(String remoteName, String clusterId, boolean stale) {
    public static final CatalogOrigin LOCAL = new CatalogOrigin("", "", false);

    public boolean isLocal() {
        return remoteName.isEmpty();
    }
}
