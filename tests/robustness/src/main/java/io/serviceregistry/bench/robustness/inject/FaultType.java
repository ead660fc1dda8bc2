package io.serviceregistry.bench.robustness.inject;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A type of fault that can be injected into a cluster.
 *
 * @param description a human-readable name
 * @param injector injects the fault into healthy nodes, which are chosen according to {@code scope}
 * @param isNetwork whether the fault affects the network between the nodes
 * @param combinable whether another fault may run concurrently; false if this one affects all nodes, or if a node must detect it
 * @param onlyNode the only node that supports this fault, or empty if any node does
 */
public record FaultType(
        String description,
        VictimScope scope,
        Injector injector,
        boolean isNetwork,
        boolean combinable,
        Optional<String> onlyNode) {
    public enum VictimScope {
        LEADER,
        FOLLOWER,
        /** Any one node. */
        ONE,
        /** Any minority of the nodes. */
        MINORITY,
        ALL,
        ONE_REPLICA,
        ALL_REPLICAS,
        /** One read replica, followed by the leader. */
        REPLICA_AND_LEADER
    }

    @FunctionalInterface
    public interface Injector {
        /** Injects the fault into the given nodes, and returns a handle for healing it. */
        InjectedFault inject(FaultTargetCluster target, List<String> victims, RandomGenerator random);
    }

    static FaultType of(String description, VictimScope scope, Injector injector) {
        return new FaultType(description, scope, injector, false, scope != VictimScope.ALL, Optional.empty());
    }

    FaultType asNetworkFault() {
        return new FaultType(description, scope, injector, true, combinable, onlyNode);
    }

    FaultType exclusive() {
        return new FaultType(description, scope, injector, isNetwork, false, onlyNode);
    }

    FaultType onlyOn(String node) {
        return new FaultType(description, scope, injector, isNetwork, combinable, Optional.of(node));
    }

    /**
     * Returns true if both faults may run concurrently, even on one node: one must be a network fault, the other a process, disk or clock
     * fault.
     */
    public boolean canCombineWith(FaultType other) {
        return combinable && other.combinable && isNetwork != other.isNetwork;
    }

    /** Returns a random duration between the two bounds, inclusive. */
    static Duration randomDuration(long minMillis, long maxMillis, RandomGenerator random) {
        return Duration.ofMillis(random.nextLong(minMillis, maxMillis + 1));
    }
}
