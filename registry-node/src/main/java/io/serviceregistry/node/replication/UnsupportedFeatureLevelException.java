package io.serviceregistry.node.replication;

/** Thrown if the replicated state uses a feature level that this node does not support, so the node must be upgraded. */
public final class UnsupportedFeatureLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnsupportedFeatureLevelException(int level, int supported) {
        super("the cluster is at feature level " + level + ", and this version supports levels up to " + supported
                + ": it needs a newer version");
    }
}
