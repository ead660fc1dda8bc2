package io.serviceregistry.bench.robustness.checker.linearizability;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The configurations (linearized operations and resulting state) that the linearizability search has visited. With the same state and
 * completed operations, a configuration that used fewer indeterminate operations allows at least as much, so only minimal sets are stored.
 */
final class VisitedSearchStates<S> {
    private record Key(BitSet required, Object state) {}

    private final Map<Key, List<BitSet>> minimalSets = new HashMap<>();

    /**
     * Adds a configuration, and returns false if it or one that subsumes it was already visited. The sets must not be modified afterwards.
     */
    boolean add(BitSet required, BitSet optional, S state) {
        List<BitSet> known = minimalSets.computeIfAbsent(new Key(required, state), none -> new ArrayList<>(1));
        if (known.stream().anyMatch(set -> isSubset(set, optional))) {
            return false;
        }
        known.removeIf(set -> isSubset(optional, set));
        known.add(optional);
        return true;
    }

    private static boolean isSubset(BitSet part, BitSet whole) {
        BitSet rest = (BitSet) part.clone();
        rest.andNot(whole);
        return rest.isEmpty();
    }
}
