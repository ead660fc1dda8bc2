package io.serviceregistry.cli.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state digests that the nodes reported over several polls.
 *
 * <p>Digests are comparable only at the same log index, and under write traffic a single poll rarely finds two nodes at the same index.
 * Retaining the results of all polls finds an index that every node has reported.
 */
final class ObservedStateDigests {
    private final NavigableMap<Long, Map<String, DigestAtIndex>> byIndex = new TreeMap<>();

    void add(String nodeId, DigestAtIndex position) {
        byIndex.computeIfAbsent(position.logIndex(), index -> new HashMap<>()).put(nodeId, position);
    }

    /** Returns the digests at the highest log index that all the given nodes have reported, or empty if there is no such index. */
    Optional<Map<String, DigestAtIndex>> findCommon(Set<String> nodeIds) {
        return byIndex.descendingMap().values().stream()
                .filter(seen -> seen.keySet().containsAll(nodeIds))
                .findFirst();
    }
}
