package io.serviceregistry.node.checks;

import io.serviceregistry.node.core.model.Fingerprint;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The nodes that serve, as one node sees them, and which of them has a check: each check ranks the nodes by a hash. So a node that
 * comes or goes moves its own share alone.
 *
 * <p>Nodes need not see the same. The first that serves in a check's ranking owns it in its own view, so none is left out; two
 * owners for a while only probe twice.
 *
 * @param zones by node id
 */
record Checkers(Map<String, String> zones) {
    static final Checkers NONE = new Checkers(Map.of());

    Checkers {
        zones = Map.copyOf(zones);
    }

    boolean has(String node) {
        return zones.containsKey(node);
    }

    boolean owns(String node, ProbedCheck check) {
        return zones.keySet().stream().max(ranking(check)).filter(node::equals).isPresent();
    }

    /** Who gives the second opinion: in another zone than the owner, if a node serves there. */
    Optional<String> findWitness(String owner, ProbedCheck check) {
        return zones.keySet().stream()
                .filter(node -> !node.equals(owner))
                .max(Comparator.comparing((String node) -> !Objects.equals(zones.get(node), zones.get(owner)))
                        .thenComparing(ranking(check)));
    }

    /** The same in every release, or checks would have no owner during an upgrade. */
    private static Comparator<String> ranking(ProbedCheck check) {
        return Comparator.comparingLong(node ->
                new Fingerprint(0).add(node).add(check.key()).add(check.name()).value());
    }
}
