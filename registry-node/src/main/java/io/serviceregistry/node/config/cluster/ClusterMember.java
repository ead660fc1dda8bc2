package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.HostPort;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A node with its addresses. A replica has no peer or Raft address. */
public record ClusterMember(String id, NodeAddresses addresses) {
    public HostPort grpc() {
        return address(PortType.GRPC);
    }

    /** Returns the {@code host:port} of the gRPC port and, if there is one, of the HTTP port. */
    public Set<String> clientAddresses() {
        return Stream.concat(Stream.of(grpc()), http().stream())
                .map(HostPort::toString)
                .collect(Collectors.toSet());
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
