package io.serviceregistry.node.dns;

/** The DNS response codes (RCODE), with the names that {@code dig} prints. */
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

    /** Returns true if the code is a statement about the queried name, rather than an error of the query or the server. */
    boolean isAuthoritative() {
        return this == NOERROR || this == NXDOMAIN;
    }

    int number() {
        return number;
    }
}
