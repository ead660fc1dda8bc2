package io.serviceregistry.node.dns;

import java.util.List;

/** The DNS record and query types that the server distinguishes. */
enum RecordType {
    A(1),
    NS(2),
    CNAME(5),
    SOA(6),
    AAAA(28),
    SRV(33),
    OPT(41),
    IXFR(251),
    AXFR(252),
    ANY(255),
    OTHER(0);

    private static final List<RecordType> ALL = List.of(values());

    private final int number;

    RecordType(int number) {
        this.number = number;
    }

    static RecordType of(int number) {
        for (RecordType type : ALL) {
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
