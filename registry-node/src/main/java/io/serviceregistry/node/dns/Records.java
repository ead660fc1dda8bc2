package io.serviceregistry.node.dns;

import java.util.List;
import java.util.Map;

/** All DNS records of one name: its SRV targets, and its hosts by record type. */
record Records(List<Target> targets, Map<RecordType, List<Host>> hosts) {
    static final Records NONE = new Records(List.of(), Map.of());

    static Records of(Host host) {
        return new Records(List.of(), Map.of(host.type(), List.of(host)));
    }

    List<Host> hosts(RecordType type) {
        return hosts.getOrDefault(type, List.of());
    }

    boolean hasAddress() {
        return hosts.containsKey(RecordType.A) || hosts.containsKey(RecordType.AAAA);
    }
}
