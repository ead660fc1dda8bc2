package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.common.WeightUnit;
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

    /** The number of instances with each set of {@link WeightUnit#misfits}. */
    private final Map<Integer, Integer> misfits = new HashMap<>();

    /** The number of instances from the Consul API. If there is one, the records have Consul's weights instead of the registry's. */
    private int consulInstances;

    /** Adds the target of an instance if {@code present} is true, and otherwise removes the target that was added. */
    void update(InstanceSpec spec, SrvTarget target, boolean present) {
        Member member = new Member(spec.key().instanceId(), target);
        hosts.computeIfAbsent(target.host().type(), type -> new FirstByKey()).update(target.host(), member, present);
        ports.update(Map.entry(target.host(), target.port()), member, present);
        weights.merge(target.weight(), present ? 1 : -1, Integer::sum);
        weights.remove(target.weight(), 0);
        int unfit = WeightUnit.misfits(target.weight());
        misfits.merge(unfit, present ? 1 : -1, Integer::sum);
        misfits.remove(unfit, 0);
        if (spec.origin().protocol().equals(ConsulOriginFields.PROTOCOL)) {
            consulInstances += present ? 1 : -1;
        }
    }

    /** Returns an immutable copy in constant time. Weights that are too large for SRV are scaled down. There must be an instance. */
    DnsRecordSet toRecordSet(double weightScale) {
        int unit = consulInstances == 0
                ? 1
                : WeightUnit.largest(misfits.keySet().stream().mapToInt(Integer::intValue));
        double scale =
                Math.min(weightScale, SrvTarget.MAX_WEIGHT / (double) WeightUnit.convert(weights.lastKey(), unit));
        Map<DnsRecordType, List<DnsHost>> byType = new EnumMap<>(DnsRecordType.class);
        hosts.forEach((type, ofType) -> byType.put(type, ofType.listed.values(SrvTarget::host)));
        byType.values().removeIf(List::isEmpty);
        return new DnsRecordSet(
                ports.listed.values(target -> target.inUnit(unit).scaled(scale)), byType);
    }
}
