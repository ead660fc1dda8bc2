package io.serviceregistry.node.consumer;

import java.util.Locale;

/** The protocol through which a client reads services. The API shows these names in lower case. */
public enum ConsumerProtocol {
    GRPC,
    REST,
    SSE,
    SIMPLE,
    CONSUL,
    EUREKA,
    DNS,
    XDS,
    PROMETHEUS,
    /** A node of another cluster that mirrors a namespace. */
    FEDERATION,
    /** The web UI, an administrative tool or the node itself, whose reads are not recorded. */
    NONE;

    /** Precedes the address of a DNS caller. The address can be spoofed, so it must not share a rate limit with the other APIs. */
    public static final String DNS_ADDRESS_PREFIX = "dns:";

    private final String label = name().toLowerCase(Locale.ROOT);

    /** Returns the address of a caller without {@link #DNS_ADDRESS_PREFIX}. */
    public static String ipAddress(String address) {
        return address.replace(DNS_ADDRESS_PREFIX, "");
    }

    /** Returns true if the protocol finds a service whose name differs in case from the requested one. */
    public boolean ignoresCase() {
        return this == CONSUL || this == EUREKA || this == DNS;
    }

    String label() {
        return label;
    }
}
