package io.serviceregistry.node.protocol.dns.wire;

/**
 * A queried DNS name, parsed into the service, node or address that it refers to.
 *
 * @param name the dotted labels before the {@code service}, {@code node} or {@code addr} label
 * @param tag the tag for {@link Kind#SERVICE}; empty for all instances
 * @param remoteIfAbsent true if the name belongs to another datacenter unless it is found here
 */
public record ParsedDnsName(Kind kind, String name, String tag, boolean remoteIfAbsent) {
    public enum Kind {
        APEX,
        /** An empty non-terminal. NXDOMAIN would hide the names below it from a resolver that queries label by label (RFC 8020, 9156). */
        BRANCH,
        /** A service name of the form {@code _SERVICE._TAG}, as in RFC 2782. */
        SERVICE,
        /** A name of the form {@code [TAG.]SERVICE}. Both parts may contain dots, so the catalog determines where the tag ends. */
        TAG_AND_SERVICE,
        NODE,
        ADDRESS,
        NOTHING
    }

    ParsedDnsName(Kind kind, String name) {
        this(kind, name, "");
    }

    public ParsedDnsName(Kind kind, String name, String tag) {
        this(kind, name, tag, false);
    }

    /** Returns true if the existence of the name depends on the catalog. */
    public boolean dependsOnCatalog() {
        return isService() || kind == Kind.NODE;
    }

    public boolean isService() {
        return kind == Kind.SERVICE || kind == Kind.TAG_AND_SERVICE;
    }
}
