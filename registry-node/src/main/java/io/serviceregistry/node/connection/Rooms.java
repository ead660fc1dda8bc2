package io.serviceregistry.node.connection;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.time.Clock;
import java.util.List;

/** The connection quotas of a node's client, peer and Raft ports. They are independent, so exhausting one does not affect the others. */
public record Rooms(ConnectionRoom clients, ConnectionRoom peer, ConnectionRoom raft) {
    public static Rooms of(NodeConfig config, Clock clock) {
        return of(PortLimits.ofClients(config), PortLimits.OF_NODES, clock);
    }

    public static Rooms of(PortLimits ofClients, PortLimits ofNodes, Clock clock) {
        return new Rooms(
                new ConnectionRoom("clients", false, ofClients, clock),
                new ConnectionRoom("peer", true, ofNodes, clock),
                new ConnectionRoom("raft", true, ofNodes, clock));
    }

    public List<ConnectionRoom> all() {
        return List.of(clients, peer, raft);
    }
}
