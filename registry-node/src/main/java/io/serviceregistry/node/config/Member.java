package io.serviceregistry.node.config;

import java.util.Optional;

/** A voting member of the cluster, with its addresses. */
public record Member(String id, NodeAddresses addresses) {
    /** Returns the address of the gRPC API for clients. */
    public Address grpc() {
        return at(Port.GRPC);
    }

    /** Returns the address for requests from other nodes. */
    public Address peer() {
        return at(Port.PEER);
    }

    /** Returns the address of the Raft transport. */
    public Address raft() {
        return at(Port.RAFT);
    }

    /** Returns the address of the HTTP API, or empty if the member has none. */
    public Optional<Address> http() {
        return addresses.find(Port.HTTP);
    }

    private Address at(Port port) {
        return addresses.find(port).orElseThrow(() -> new IllegalStateException(id + " has no address for " + port));
    }
}
