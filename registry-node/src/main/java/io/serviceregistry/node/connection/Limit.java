package io.serviceregistry.node.connection;

import java.util.Locale;

/** Why a port ends a connection or a request. */
public enum Limit {
    CONNECTIONS,
    CONNECTIONS_PER_ADDRESS,
    HANDSHAKES,
    HANDSHAKE_TIME,
    REQUEST_TIME,
    REQUEST_MEMORY,
    /** Resets, pings, or pipelined requests. */
    FLOOD;

    /** As the label of a metric. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
