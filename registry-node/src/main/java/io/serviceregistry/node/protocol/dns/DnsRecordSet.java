package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.List;
import java.util.Map;

/**
 * All DNS records of one name.
 *
 * @param targets the SRV targets
 * @param hosts the hosts by record type
 * @param texts the texts of the TXT records or, for a reverse name, the target of the PTR record without the domain
 */
record DnsRecordSet(List<SrvTarget> targets, Map<DnsRecordType, List<DnsHost>> hosts, List<String> texts) {

    static final DnsRecordSet NONE = new DnsRecordSet(List.of(), Map.of());

    DnsRecordSet(List<SrvTarget> targets, Map<DnsRecordType, List<DnsHost>> hosts) {
        this(targets, hosts, List.of());
    }

    static DnsRecordSet of(DnsHost host) {
        return of(host, List.of());
    }

    static DnsRecordSet of(DnsHost host, List<String> texts) {
        return new DnsRecordSet(List.of(), Map.of(host.type(), List.of(host)), texts);
    }

    static DnsRecordSet pointingTo(String relativeName) {
        return new DnsRecordSet(List.of(), Map.of(), List.of(relativeName));
    }

    List<DnsHost> hosts(DnsRecordType type) {
        return hosts.getOrDefault(type, List.of());
    }

    boolean hasAddress() {
        return hosts.containsKey(DnsRecordType.A) || hosts.containsKey(DnsRecordType.AAAA);
    }
}
