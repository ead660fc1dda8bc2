package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.List;
import java.util.Map;

/** All DNS records of one name: its SRV targets, and its hosts by record type. */
record DnsRecordSet(List<SrvTarget> targets, Map<DnsRecordType, List<DnsHost>> hosts) {
    static final DnsRecordSet NONE = new DnsRecordSet(List.of(), Map.of());

    static DnsRecordSet of(DnsHost host) {
        return new DnsRecordSet(List.of(), Map.of(host.type(), List.of(host)));
    }

    List<DnsHost> hosts(DnsRecordType type) {
        return hosts.getOrDefault(type, List.of());
    }

    boolean hasAddress() {
        return hosts.containsKey(DnsRecordType.A) || hosts.containsKey(DnsRecordType.AAAA);
    }
}
