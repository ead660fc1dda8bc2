package io.serviceregistry.node.health;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Assigns health checks to the nodes that this node considers available, by rendezvous hashing. If a node joins or leaves, only its own
 * share of the checks moves.
 *
 * <p>Nodes need not agree on availability. The highest-ranked available node always considers itself the owner, so every check has one. A
 * check that temporarily has two owners is merely probed twice.
 *
 * @param zones the zone of each available node, by node id
 */
record HealthCheckAssignment(Map<String, String> zones) {
    static final HealthCheckAssignment NONE = new HealthCheckAssignment(Map.of());

    HealthCheckAssignment {
        zones = Map.copyOf(zones);
    }

    boolean has(String node) {
        return zones.containsKey(node);
    }

    boolean owns(String node, HealthCheckDefinition check) {
        return zones.keySet().stream().max(ranking(check)).filter(node::equals).isPresent();
    }

    /** Returns the node that confirms a failure of the check, preferring one in a different zone than the check's owner. */
    Optional<String> findConfirmingNode(String owner, HealthCheckDefinition check) {
        return zones.keySet().stream()
                .filter(node -> !node.equals(owner))
                .max(Comparator.comparing((String node) -> !Objects.equals(zones.get(node), zones.get(owner)))
                        .thenComparing(ranking(check)));
    }

    /** Ranks nodes for a health check. The ranking must be the same in every release, or checks would have no owner during an upgrade. */
    private static Comparator<String> ranking(HealthCheckDefinition check) {
        return Comparator.comparingLong(node ->
                new Fingerprint(0).add(node).add(check.key()).add(check.name()).value());
    }
}
