package io.serviceregistry.node.dns;

/**
 * What a name asks about.
 *
 * @param name its labels before the word for the kind, with their dots
 * @param tag of {@link Kind#SERVICE}; empty for all instances
 * @param remoteIfAbsent true if the name belongs to another datacenter unless it is found here
 */
record Subject(Kind kind, String name, String tag, boolean remoteIfAbsent) {
    enum Kind {
        APEX,
        /** Has names below it. NXDOMAIN would deny those to a resolver that asks label by label (RFC 8020, RFC 9156). */
        BRANCH,
        /** {@code _SERVICE._TAG}, as in RFC 2782. */
        SERVICE,
        /** {@code [TAG.]SERVICE}. Both may have dots, so the catalog decides where the tag ends. */
        TAG_AND_SERVICE,
        NODE,
        ADDRESS,
        NOTHING
    }

    Subject(Kind kind, String name) {
        this(kind, name, "");
    }

    Subject(Kind kind, String name, String tag) {
        this(kind, name, tag, false);
    }

    /** True when the catalog decides whether it exists. */
    boolean isRegistered() {
        return isService() || kind == Kind.NODE;
    }

    boolean isService() {
        return kind == Kind.SERVICE || kind == Kind.TAG_AND_SERVICE;
    }
}
