package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.time.Clock;
import java.util.List;

/** The connection quotas of a node's client, peer and Raft ports. They are independent, so exhausting one does not affect the others. */
public record PortQuotas(ConnectionQuota clients, ConnectionQuota peer, ConnectionQuota raft) {
    public static PortQuotas of(NodeConfig config, Clock clock) {
        return of(PortLimits.forClients(config), PortLimits.FOR_NODES, clock);
    }

    public static PortQuotas of(PortLimits clientLimits, PortLimits nodeLimits, Clock clock) {
        return new PortQuotas(
                new ConnectionQuota("clients", false, clientLimits, clock),
                new ConnectionQuota("peer", true, nodeLimits, clock),
                new ConnectionQuota("raft", true, nodeLimits, clock));
    }

    public List<ConnectionQuota> all() {
        return List.of(clients, peer, raft);
    }
}
