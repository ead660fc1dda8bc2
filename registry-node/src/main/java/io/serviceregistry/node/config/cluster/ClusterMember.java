package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.HostPort;
import java.util.Optional;

/** A voting member of the cluster, with its addresses. */
public record ClusterMember(String id, NodeAddresses addresses) {
    /** Returns the address of the gRPC API for clients. */
    public HostPort grpc() {
        return address(PortType.GRPC);
    }

    /** Returns the address for requests from other nodes. */
    public HostPort peer() {
        return address(PortType.PEER);
    }

    /** Returns the address of the Raft transport. */
    public HostPort raft() {
        return address(PortType.RAFT);
    }

    /** Returns the address of the HTTP API, or empty if the member has none. */
    public Optional<HostPort> http() {
        return addresses.find(PortType.HTTP);
    }

    private HostPort address(PortType port) {
        return addresses.find(port).orElseThrow(() -> new IllegalStateException(id + " has no address for " + port));
    }
}
