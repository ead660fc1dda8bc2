package io.serviceregistry.node.dns;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All that one name has. */
record Records(List<Target> targets, Map<RecordType, List<Host>> hosts) {
    static final Records NONE = new Records(List.of(), Map.of());

    private static final int MAX_WEIGHT = 0xFFFF;

    static Records of(Host host) {
        return new Records(List.of(), Map.of(host.type(), List.of(host)));
    }

    /** Each host once, and each port of it once. Weights that are too large for SRV keep their proportions. */
    static Records of(List<Target> all, int weightScale) {
        int heaviest = all.stream().mapToInt(Target::weight).max().orElse(1);
        double scale = Math.min(weightScale, MAX_WEIGHT / (double) heaviest);
        List<Target> targets = new ArrayList<>(all.size());
        Map<RecordType, List<Host>> hosts = new EnumMap<>(RecordType.class);
        // Questions wait for this after each change. Most hosts have one port, and cost one look into a map that never
        // grows.
        Map<Host, Target> firstOfHost = new HashMap<>(2 * all.size());
        Set<Map.Entry<Host, Integer>> furtherPorts = new HashSet<>();
        for (Target target : all) {
            Host host = target.host();
            Target first = firstOfHost.putIfAbsent(host, target);
            if (first == null) {
                hosts.computeIfAbsent(host.type(), type -> new ArrayList<>()).add(host);
            }
            if (first == null || (first.port() != target.port() && furtherPorts.add(Map.entry(host, target.port())))) {
                targets.add(target.scaled(scale));
            }
        }
        return new Records(targets, hosts);
    }

    List<Host> hosts(RecordType type) {
        return hosts.getOrDefault(type, List.of());
    }

    boolean hasAddress() {
        return hosts.containsKey(RecordType.A) || hosts.containsKey(RecordType.AAAA);
    }
}
