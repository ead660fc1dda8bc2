package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.protocol.dns.DnsCatalogLookup.LookupResult;
import io.serviceregistry.node.protocol.dns.wire.DnsDomain;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsName;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import io.serviceregistry.node.protocol.dns.wire.HostRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Holds the domains of the DNS server, and selects the records of a name that go into a response. Confined to the DNS thread. */
final class DnsZone {
    private final List<DnsDomain> domains;
    private final DnsDomain firstDomain;
    private final DnsHost server;
    private final Random random;
    private final int ttlSeconds;

    /** {@code ownHost} is the name server in NS and SOA records. */
    DnsZone(DnsConfig config, String ownHost, Random random) {
        this.domains = config.domains().stream()
                .sorted(Comparator.comparingInt(String::length).reversed()) // longest first, as domains may be nested
                .map(domain -> new DnsDomain(domain, config))
                .toList();
        this.firstDomain = new DnsDomain(config.domains().get(0), config);
        this.server = DnsHost.of(ownHost).orElse(new DnsHost(DnsRecordType.CNAME, "invalid"));
        this.random = random;
        this.ttlSeconds = (int) config.ttl().toSeconds();
    }

    Optional<DnsDomain> findDomain(DnsName name) {
        return domains.stream().filter(domain -> name.isWithin(domain.apex())).findFirst();
    }

    /** Returns the host that the host of a mirrored instance denotes here; see {@link DnsDomain#fromRemote}. */
    DnsHost fromRemote(DnsHost host, String remote) {
        return host.isAddress()
                ? host
                : findDomain(DnsName.of(host.text()))
                        .map(domain -> domain.fromRemote(host, remote))
                        .orElse(host);
    }

    /** Returns the target of the PTR record of a reverse name, in the first configured domain. */
    Optional<DnsName> findPointer(DnsRecordSet records) {
        return records.texts().stream().findFirst().flatMap(firstDomain::qualify);
    }

    /** Returns a sample of a name's addresses of one type, or else one CNAME: a name has addresses or one alias, never both. */
    List<HostRecord> hosts(DnsRecordSet records, DnsRecordType type, int max) {
        // A CNAME has a TTL of 0, because a resolver that cached it would follow it for SRV queries too.
        return (records.hasAddress() ? sample(records.hosts(type), max) : sample(records.hosts(DnsRecordType.CNAME), 1))
                .stream()
                        .map(host -> new HostRecord(host, host.isAddress() ? ttlSeconds : 0))
                        .toList();
    }

    /** Adds the records for a query to the response. {@code chains} is the result of the {@link HostResolver} for the query. */
    void fill(
            DnsResponseWriter writer,
            DnsQuery query,
            DnsDomain domain,
            LookupResult result,
            Map<DnsHost, List<HostRecord>> chains) {
        DnsRecordSet records = result.records();
        DnsRecordType type = query.type();
        if (type == DnsRecordType.ANY) { // one RRset is sufficient (RFC 8482, 4.1)
            type = records.hosts(DnsRecordType.A).isEmpty() ? DnsRecordType.AAAA : DnsRecordType.A;
        }
        if (type == DnsRecordType.SRV) {
            sample(records.targets(), writer.recordLimit()).forEach(target -> writer.addSrv(target, domain));
            chains.forEach(writer::additional);
        } else if (!chains.isEmpty()) {
            chains.forEach((alias, chain) -> {
                writer.addHost(new HostRecord(alias, 0));
                chain.forEach(writer::addHost);
            });
        } else if (type == DnsRecordType.A
                || type == DnsRecordType.AAAA
                || (type == DnsRecordType.CNAME && !records.hasAddress())) {
            hosts(records, type, writer.recordLimit()).forEach(writer::addHost);
        } else if (type == DnsRecordType.TXT) {
            records.texts().forEach(writer::addTxt);
            result.originTexts().forEach(writer::addTxt);
        } else if (type == DnsRecordType.NS && query.name().equals(domain.apex())) {
            writer.addNs(server, domain);
        }
        if (writer.isEmpty()) { // HAProxy treats a response with both answer and authority records as invalid.
            writer.addSoa(server, domain, result.logIndex());
        }
    }

    /** Returns a shuffled sample of limited size. Every element is equally likely to be included, and to be first. */
    private <T> List<T> sample(List<T> all, int max) {
        int first = all.size() > max ? random.nextInt(all.size()) : 0;
        int end = first + Math.min(max, all.size());
        List<T> sample = new ArrayList<>(all.subList(first, Math.min(end, all.size())));
        if (end > all.size()) {
            sample.addAll(all.subList(0, end - all.size()));
        }
        Collections.shuffle(sample, random);
        return sample;
    }
}
