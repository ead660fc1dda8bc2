package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.replication.ConsensusView.Role;

/**
 * Whether clients and load balancers should use this node. The node's status does not tell an election from other causes.
 *
 * @param leaderId empty if no leader is known
 * @param notReadyReason a human-readable reason; empty if the node is ready
 */
public record NodeHealth(String nodeId, Role role, String leaderId, Availability availability, String notReadyReason) {
    /** Returns true if the node has recently completed a read barrier, and a leader is known. */
    public boolean ready() {
        return availability == Availability.READY;
    }

    /** Returns true if load balancers should use this node. */
    public boolean acceptsTraffic() {
        return availability != Availability.NOT_READY;
    }
}
