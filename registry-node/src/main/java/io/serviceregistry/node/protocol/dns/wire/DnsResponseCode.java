package io.serviceregistry.node.protocol.dns.wire;

/** The DNS response codes (RCODE), with the names that {@code dig} prints. */
public enum DnsResponseCode {
    NOERROR(0),
    FORMERR(1),
    SERVFAIL(2),
    NXDOMAIN(3),
    NOTIMP(4),
    REFUSED(5),
    BADVERS(16);

    private final int number;

    DnsResponseCode(int number) {
        this.number = number;
    }

    /** Returns true if the code is a statement about the queried name, rather than an error of the query or the server. */
    public boolean isAuthoritative() {
        return this == NOERROR || this == NXDOMAIN;
    }

    public int number() {
        return number;
    }
}
