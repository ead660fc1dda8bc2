package io.serviceregistry.node.config;

import java.util.Locale;

/**
 * What a node listens for, each at an address of its own. One that is added here is read, kept and told to the other nodes like the
 * others, once {@code AddressEntry} of the peer schema has a field for it.
 */
public enum Port {
    /** Clients, by gRPC. */
    GRPC,
    /** The other nodes. */
    PEER,
    /** Raft. */
    RAFT,
    /** Clients, by HTTP; a node may do without. */
    HTTP;

    /** Its name wherever it is written: in configurations, files and schemas. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether each node has it. */
    public boolean isRequired() {
        return this == GRPC || this == PEER || this == RAFT;
    }
}
