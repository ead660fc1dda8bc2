package io.serviceregistry.node.protocol.dns.wire;

import java.util.List;

/** The DNS record and query types that the server distinguishes. */
public enum DnsRecordType {
    A(1),
    NS(2),
    CNAME(5),
    SOA(6),
    PTR(12),
    TXT(16),
    AAAA(28),
    SRV(33),
    OPT(41),
    IXFR(251),
    AXFR(252),
    ANY(255),
    OTHER(0);

    private static final List<DnsRecordType> ALL = List.of(values());

    private final int number;

    DnsRecordType(int number) {
        this.number = number;
    }

    static DnsRecordType of(int number) {
        for (DnsRecordType type : ALL) {
            if (type.number == number) {
                return type;
            }
        }
        return OTHER;
    }

    short number() {
        return (short) number;
    }
}
