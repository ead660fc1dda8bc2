package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.HostPort;
import java.util.Optional;

/** A voting member of the cluster, with its addresses. */
public record ClusterMember(String id, NodeAddresses addresses) {
    public HostPort grpc() {
        return address(PortType.GRPC);
    }

    public HostPort peer() {
        return address(PortType.PEER);
    }

    public HostPort raft() {
        return address(PortType.RAFT);
    }

    public Optional<HostPort> http() {
        return addresses.find(PortType.HTTP);
    }

    private HostPort address(PortType port) {
        return addresses.find(port).orElseThrow(() -> new IllegalStateException(id + " has no address for " + port));
    }
}
