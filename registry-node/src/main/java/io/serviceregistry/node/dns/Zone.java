package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.dns.Lookup.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Holds the domains of the DNS server, and selects the records of a name that go into a response. Confined to the DNS thread. */
final class Zone {
    private final List<Domain> domains;
    private final Host server;
    private final Random random;
    private final int ttlSeconds;

    /** {@code ownHost} is the name server in NS and SOA records. */
    Zone(DnsConfig config, String ownHost, Random random) {
        this.domains = config.domains().stream()
                .sorted(Comparator.comparingInt(String::length).reversed()) // longest first, as domains may be nested
                .map(domain -> new Domain(domain, config.datacenter()))
                .toList();
        this.server = Host.of(ownHost).orElse(new Host(RecordType.CNAME, "invalid"));
        this.random = random;
        this.ttlSeconds = (int) config.ttl().toSeconds();
    }

    Optional<Domain> findDomain(Name name) {
        return domains.stream().filter(domain -> name.isWithin(domain.apex())).findFirst();
    }

    /** Returns a sample of a name's addresses of one type, or else one CNAME: a name has addresses or one alias, never both. */
    List<HostRecord> hosts(Records records, RecordType type, int most) {
        // A CNAME has a TTL of 0, because a resolver that cached it would follow it for SRV queries too.
        return (records.hasAddress() ? some(records.hosts(type), most) : some(records.hosts(RecordType.CNAME), 1))
                .stream()
                        .map(host -> new HostRecord(host, host.isAddress() ? ttlSeconds : 0))
                        .toList();
    }

    /** Adds the records for a query to the response. {@code chains} is the result of the {@link HostResolver} for the query. */
    void fill(Reply reply, Question question, Domain domain, Finding finding, Map<Host, List<HostRecord>> chains) {
        Records records = finding.records();
        RecordType type = question.type();
        if (type == RecordType.ANY) { // one RRset is sufficient (RFC 8482, 4.1)
            type = records.hosts(RecordType.A).isEmpty() ? RecordType.AAAA : RecordType.A;
        }
        if (type == RecordType.SRV) {
            some(records.targets(), reply.tooMany()).forEach(target -> reply.target(target, domain));
            chains.forEach(reply::additional);
        } else if (!chains.isEmpty()) {
            chains.forEach((alias, chain) -> {
                reply.host(new HostRecord(alias, 0));
                chain.forEach(reply::host);
            });
        } else if (type == RecordType.A
                || type == RecordType.AAAA
                || (type == RecordType.CNAME && !records.hasAddress())) {
            hosts(records, type, reply.tooMany()).forEach(reply::host);
        } else if (type == RecordType.NS && question.name().equals(domain.apex())) {
            reply.nameServer(server, domain);
        }
        if (reply.isEmpty()) { // HAProxy treats a response with both answer and authority records as invalid.
            reply.startOfAuthority(server, domain, finding.logIndex());
        }
    }

    /** Returns a shuffled sample of limited size. Every element is equally likely to be included, and to be first. */
    private <T> List<T> some(List<T> all, int most) {
        List<T> some = new ArrayList<>();
        int first = all.size() > most ? random.nextInt(all.size()) : 0;
        for (int i = 0; i < Math.min(most, all.size()); i++) {
            some.add(all.get((first + i) % all.size()));
        }
        Collections.shuffle(some, random);
        return some;
    }
}
