package io.serviceregistry.node.boot;

/** Thrown if a node with an empty data directory detects that its cluster was recovered. The node must restart with the new cluster id. */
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
