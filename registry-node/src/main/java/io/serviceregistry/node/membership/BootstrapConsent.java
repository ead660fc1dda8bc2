package io.serviceregistry.node.membership;

/** The condition under which a node with an empty data directory takes part in the bootstrap of an empty cluster. */
public enum BootstrapConsent {
    /** The node belongs to a disposable cluster, and needs no request. */
    ALWAYS,
    /** An operator must request the bootstrap. */
    ON_REQUEST,
    /** A member of an existing cluster has called the node. */
    NEVER
}
