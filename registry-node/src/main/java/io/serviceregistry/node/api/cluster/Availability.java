package io.serviceregistry.node.api.cluster;

/** Whether clients and load balancers should use a node. */
public enum Availability {
    /** The node has completed a read barrier recently, and knows a leader. */
    READY,
    /** The node lacks only a leader. It stays in load balancers, because an ordinary election must not remove all nodes at once. */
    ELECTING,
    NOT_READY
}
