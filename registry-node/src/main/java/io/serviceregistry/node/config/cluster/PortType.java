package io.serviceregistry.node.config.cluster;

import io.serviceregistry.internal.port.DefaultPorts;
import java.util.Locale;

/**
 * The types of port on which a node listens, each with its own address. A new constant is parsed, stored and announced to the other nodes
 * automatically, once {@code AddressEntry} in the peer schema has a field for it.
 */
public enum PortType {
    /** The port for gRPC clients. */
    GRPC(DefaultPorts.GRPC),
    /** The port for requests from other nodes. */
    PEER(DefaultPorts.PEER),
    /** The port of the Raft transport. */
    RAFT(DefaultPorts.RAFT),
    /** The optional port for HTTP clients. */
    HTTP(DefaultPorts.HTTP);

    private final int defaultPort;

    PortType(int defaultPort) {
        this.defaultPort = defaultPort;
    }

    public int defaultPort() {
        return defaultPort;
    }

    /** Returns the name of this port in configuration files, data files and schemas. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isRequired() {
        return this == GRPC || this == PEER || this == RAFT;
    }
}
