package io.serviceregistry.node.api.cluster;

/**
 * The size of the stored data on a node, and its limits. Each value is 0 if the node does not know it.
 *
 * @param maxBytes the limit in effect for the cluster
 * @param supportedBytes the highest limit that this node allows
 */
public record DataSizeStatus(long bytes, long maxBytes, long supportedBytes) {
    public static final DataSizeStatus UNKNOWN = new DataSizeStatus(0, 0, 0);
}
