package io.serviceregistry.node.core.quota;

/** The number of instances of a namespace, and the estimated heap of all its data. */
public record NamespaceUsage(long instances, long bytes) {
    public static final NamespaceUsage NONE = new NamespaceUsage(0, 0);
}
