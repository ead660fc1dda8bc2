package io.serviceregistry.bench.storm;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A type of fault that can be injected into a cluster.
 *
 * @param text a human-readable name
 * @param deed injects the fault into healthy nodes, which are chosen according to {@code reach}
 * @param isOfNetwork whether the fault affects the network between the nodes
 * @param bearsCompany whether another fault may run concurrently; false if this one affects all nodes, or if a node must detect it
 * @param only the only node that supports this fault, or empty if any node does
 */
public record Kind(
        String text, Reach reach, Deed deed, boolean isOfNetwork, boolean bearsCompany, Optional<String> only) {
    /** The nodes into which a fault is injected. */
    public enum Reach {
        /** The current leader. */
        LEADER,
        /** One node other than the leader. */
        FOLLOWER,
        /** Any one node. */
        ONE,
        /** Any minority of the nodes. */
        MINORITY,
        /** All nodes of the cluster. */
        ALL
    }

    /** The action that injects a fault. */
    @FunctionalInterface
    public interface Deed {
        /** Injects the fault into the given nodes, and returns a handle for healing it. */
        Injury inflict(Ground ground, List<String> victims, RandomGenerator random);
    }

    static Kind of(String text, Reach reach, Deed deed) {
        return new Kind(text, reach, deed, false, reach != Reach.ALL, Optional.empty());
    }

    Kind ofNetwork() {
        return new Kind(text, reach, deed, true, bearsCompany, only);
    }

    Kind alone() {
        return new Kind(text, reach, deed, isOfNetwork, false, only);
    }

    Kind onlyOf(String node) {
        return new Kind(text, reach, deed, isOfNetwork, bearsCompany, Optional.of(node));
    }

    /**
     * Returns true if both faults may run concurrently, even on one node: one must be a network fault, the other a process, disk or clock
     * fault.
     */
    public boolean overlaps(Kind other) {
        return bearsCompany && other.bearsCompany && isOfNetwork != other.isOfNetwork;
    }

    /** Returns a random duration between the two bounds, inclusive. */
    static Duration between(long leastMillis, long mostMillis, RandomGenerator random) {
        return Duration.ofMillis(random.nextLong(leastMillis, mostMillis + 1));
    }
}
