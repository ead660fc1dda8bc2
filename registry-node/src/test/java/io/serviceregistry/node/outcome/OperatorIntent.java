package io.serviceregistry.node.outcome;

import io.serviceregistry.proto.v1.InstanceGroup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The drains and shares that the registry has acknowledged to the operator. Immutable. */
record OperatorIntent(List<Scope> drains, Map<Scope, Integer> sharePercents) {
    static final OperatorIntent NONE = new OperatorIntent(List.of(), Map.of());

    /** A group of processes. An empty component matches all. */
    record Scope(String service, String zone, String version, String host) {
        static Scope versionOf(SimProcess process) {
            return new Scope(process.service, "", process.version, "");
        }

        boolean contains(SimProcess process) {
            return (service.isEmpty() || service.equals(process.service))
                    && (zone.isEmpty() || zone.equals(process.zone))
                    && (version.isEmpty() || version.equals(process.version))
                    && (host.isEmpty() || host.equals(process.address));
        }

        String selector() {
            return version.isEmpty() ? "" : "metadata.version=" + version;
        }

        InstanceGroup toGroup() {
            InstanceGroup.Builder group = InstanceGroup.newBuilder().setNamespace("default");
            Map.of("service", service, "zone", zone, "selector", selector(), "host", host)
                    .forEach((field, value) -> {
                        if (!value.isEmpty()) {
                            group.setField(InstanceGroup.getDescriptor().findFieldByName(field), value);
                        }
                    });
            return group.build();
        }
    }

    OperatorIntent withDrain(Scope scope) {
        return new OperatorIntent(
                Stream.concat(drains.stream(), Stream.of(scope)).distinct().toList(), sharePercents);
    }

    OperatorIntent withoutDrain(Scope scope) {
        return new OperatorIntent(
                drains.stream().filter(each -> !each.equals(scope)).toList(), sharePercents);
    }

    /** Sets a share, or clears it if {@code percent} is null. */
    OperatorIntent withShare(Scope scope, Integer percent) {
        Map<Scope, Integer> changed = new LinkedHashMap<>(sharePercents);
        changed.compute(scope, (same, previous) -> percent);
        return new OperatorIntent(drains, changed);
    }

    boolean isDrained(SimProcess process) {
        return drains.stream().anyMatch(scope -> scope.contains(process));
    }

    boolean hasShare(SimProcess process, int percent) {
        return sharePercents.getOrDefault(Scope.versionOf(process), -1) == percent;
    }

    /** Returns true if the process passes its check and is not excluded. Another version's share of 100 % only makes it a standby. */
    boolean allows(SimProcess process) {
        return process.passing && !isDrained(process) && !hasShare(process, 0);
    }

    /** Returns the processes of a service that may get calls, and that the registry can know to be alive. */
    List<SimProcess> usable(SimFleet fleet, String service) {
        return fleet.select(each -> each.service.equals(service) && each.isRenewing() && allows(each));
    }
}
