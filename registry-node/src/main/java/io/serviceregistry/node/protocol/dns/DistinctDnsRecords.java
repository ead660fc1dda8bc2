package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The records of a changing set of instances, with each host and each host-port pair once. Of the instances that share one, the lowest id
 * determines its position and weight. Confined to the DNS thread.
 */
final class DistinctDnsRecords {
    private record Member(String id, SrvTarget target) {}

    /** Targets by instance id, of which only the first with each key is listed. */
    private static final class FirstByKey {
        private final Map<Object, PersistentSortedMap<String, Member>> byKey = new HashMap<>();
        private PersistentSortedMap<String, SrvTarget> listed = PersistentSortedMap.empty();

        void update(Object key, Member member, boolean present) {
            PersistentSortedMap<String, Member> sharing = byKey.getOrDefault(key, PersistentSortedMap.empty());
            if (!sharing.isEmpty()) {
                listed = listed.minus(sharing.values().get(0).id());
            }
            sharing = sharing.with(member.id(), present ? member : null);
            if (sharing.isEmpty()) {
                byKey.remove(key);
            } else {
                byKey.put(key, sharing);
                Member first = sharing.values().get(0);
                listed = listed.plus(first.id(), first.target());
            }
        }
    }

    private final Map<DnsRecordType, FirstByKey> hosts = new EnumMap<>(DnsRecordType.class);
    private final FirstByKey ports = new FirstByKey();
    /** The number of instances with each weight. */
    private final NavigableMap<Integer, Integer> weights = new TreeMap<>();

    /** Adds the target of an instance if {@code present} is true, and otherwise removes the target that was added. */
    void update(String id, SrvTarget target, boolean present) {
        Member member = new Member(id, target);
        hosts.computeIfAbsent(target.host().type(), type -> new FirstByKey()).update(target.host(), member, present);
        ports.update(Map.entry(target.host(), target.port()), member, present);
        weights.merge(target.weight(), present ? 1 : -1, Integer::sum);
        weights.remove(target.weight(), 0);
    }

    /** Returns an immutable copy in constant time. Weights that are too large for SRV are scaled down. There must be an instance. */
    DnsRecordSet toRecordSet(double weightScale) {
        double scale = Math.min(weightScale, SrvTarget.MAX_WEIGHT / (double) weights.lastKey());
        Map<DnsRecordType, List<DnsHost>> byType = new EnumMap<>(DnsRecordType.class);
        hosts.forEach((type, ofType) -> byType.put(type, ofType.listed.values(SrvTarget::host)));
        byType.values().removeIf(List::isEmpty);
        return new DnsRecordSet(ports.listed.values(target -> target.scaled(scale)), byType);
    }
}
