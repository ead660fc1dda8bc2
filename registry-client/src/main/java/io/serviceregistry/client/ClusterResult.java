package io.serviceregistry.client;

import java.util.Objects;

/**
 * The result of a read, with the cluster that it came from. If that is a remote, the cluster id, the revision and the registry time in the
 * result are those of the remote, and the age is that of the node's mirror.
 *
 * @param value the result
 * @param cluster the name of a remote, or else the cluster id; empty for a watch that has not synced yet
 * @param stale true if the result comes from a mirror that is older than the node's {@code federation.stale-after}, or of unknown age
 * @param <T> the type of the result
 */
public record ClusterResult<T>(T value, String cluster, boolean stale) {

    public ClusterResult {
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(cluster, "cluster");
    }
}
