package io.serviceregistry.node.boot;

/** A node with an empty directory has found that its cluster was recovered, and must start again under the new cluster id. */
final class RecoveredClusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String clusterId;

    RecoveredClusterException(String clusterId) {
        super("the cluster was recovered as " + clusterId);
        this.clusterId = clusterId;
    }

    String clusterId() {
        return clusterId;
    }
}
