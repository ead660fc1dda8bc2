package io.serviceregistry.node.dns;

/** What an answer says of its question, by the names that {@code dig} prints. */
enum ResponseCode {
    NOERROR(0),
    FORMERR(1),
    SERVFAIL(2),
    NXDOMAIN(3),
    NOTIMP(4),
    REFUSED(5),
    BADVERS(16);

    private final int number;

    ResponseCode(int number) {
        this.number = number;
    }

    /** True when it speaks of the name, and not of the question or the server. */
    boolean isAuthoritative() {
        return this == NOERROR || this == NXDOMAIN;
    }

    int number() {
        return number;
    }
}
