package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if a read names a cluster that is not a remote of this one, or a namespace that is not mirrored from that remote. */
public final class ClusterNotMirroredException extends ApiException {
    private static final long serialVersionUID = 1L;

    private ClusterNotMirroredException(ErrorCode code, String message, Map<String, String> metadata) {
        super(code, message, metadata);
    }

    public static ClusterNotMirroredException unknownCluster(String cluster) {
        return new ClusterNotMirroredException(
                ErrorCode.UNKNOWN_CLUSTER,
                "no remote cluster is named " + cluster + "; \"registryctl federation status\" lists the remotes",
                Map.of("cluster", cluster));
    }

    public static ClusterNotMirroredException unknownNamespace(String cluster, String namespace) {
        return new ClusterNotMirroredException(
                ErrorCode.NAMESPACE_NOT_MIRRORED,
                "the namespace " + namespace + " is not mirrored from the cluster " + cluster
                        + "; run \"registryctl federation connect\" with all namespaces to mirror",
                Map.of("cluster", cluster, "namespace", namespace));
    }
}
