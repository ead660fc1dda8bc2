package io.serviceregistry.node.net.limits;

import java.util.Locale;

/** The limit that caused a port to reject a connection or a request. */
public enum PortLimitKind {
    CONNECTIONS,
    CONNECTIONS_PER_ADDRESS,
    HANDSHAKES,
    HANDSHAKE_TIME,
    REQUEST_TIME,
    REQUEST_MEMORY,
    /** Too many stream resets, pings or pipelined requests. */
    FLOOD,
    /** A PROXY protocol header that is invalid, or comes from an address that is not listed. */
    PROXY_HEADER;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
