package io.serviceregistry.node.membership;

/** The phase of a node's cluster membership. */
public enum NodeMembershipPhase {
    /** The data directory is empty: the node belongs to no cluster, and has never voted. */
    NEW,
    /** The node is one of those that bootstrapped the cluster. */
    FOUNDER,
    /** The node was invited to an existing cluster. */
    JOINED,
    /** The node was permanently removed from the cluster. */
    REMOVED
}
