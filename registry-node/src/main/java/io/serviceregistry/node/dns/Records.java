package io.serviceregistry.node.dns;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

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
        Map<Map.Entry<Host, Integer>, Target> distinct = new LinkedHashMap<>();
        for (Target target : all) {
            int weight = (int) Math.max(1, Math.round(target.weight() * scale));
            distinct.putIfAbsent(
                    Map.entry(target.host(), target.port()), new Target(target.host(), target.port(), weight));
        }
        return new Records(
                List.copyOf(distinct.values()),
                all.stream().map(Target::host).distinct().collect(Collectors.groupingBy(Host::type)));
    }

    List<Host> hosts(RecordType type) {
        return hosts.getOrDefault(type, List.of());
    }

    boolean hasAddress() {
        return hosts.containsKey(RecordType.A) || hosts.containsKey(RecordType.AAAA);
    }
}
