package io.serviceregistry.node.api.error;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a read names a cluster that is not a remote of this one, or a namespace that is not mirrored from that remote. */
public final class ClusterNotMirroredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String cluster;
    private final @Nullable String namespace;

    private ClusterNotMirroredException(String message, String cluster, @Nullable String namespace) {
        super(message, null, false, false);
        this.cluster = cluster;
        this.namespace = namespace;
    }

    public static ClusterNotMirroredException unknownCluster(String cluster) {
        return new ClusterNotMirroredException(
                "no remote cluster is named " + cluster + "; \"registryctl federation status\" lists the remotes",
                cluster,
                null);
    }

    public static ClusterNotMirroredException unknownNamespace(String cluster, String namespace) {
        return new ClusterNotMirroredException(
                "the namespace " + namespace + " is not mirrored from the cluster " + cluster
                        + "; run \"registryctl federation connect\" with all namespaces to mirror",
                cluster,
                namespace);
    }

    public String cluster() {
        return cluster;
    }

    /** Returns the namespace that is not mirrored, or empty if the cluster is unknown. */
    public Optional<String> namespace() {
        return Optional.ofNullable(namespace);
    }
}
