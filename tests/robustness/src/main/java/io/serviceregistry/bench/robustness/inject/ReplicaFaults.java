package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import java.util.List;

/** Kills, pauses and partitions of read replicas. They last as long as those of voters. */
public final class ReplicaFaults {
    public static final List<FaultType> PROCESSES = List.of(
            FaultType.of("kill of a replica", VictimScope.ONE_REPLICA, ProcessFaults.KILL.injector()),
            FaultType.of("kill of all replicas", VictimScope.ALL_REPLICAS, ProcessFaults.KILL.injector()),
            FaultType.of("pause of a replica", VictimScope.ONE_REPLICA, ProcessFaults.PAUSE.injector()),
            FaultType.of("pause of all replicas", VictimScope.ALL_REPLICAS, ProcessFaults.PAUSE.injector()));

    /** Clients still reach the replicas during these faults. */
    public static final List<FaultType> PARTITIONS = List.of(
            partition("isolation of a replica", VictimScope.ONE_REPLICA),
            partition("isolation of all replicas", VictimScope.ALL_REPLICAS),
            // The replica reaches only a deposed leader, while the others acknowledge newer writes.
            partition("isolation of a replica with the leader", VictimScope.REPLICA_AND_LEADER));

    private ReplicaFaults() {}

    private static FaultType partition(String description, VictimScope scope) {
        return FaultType.of(description, scope, NetworkFaults.REPLICA_PARTITION).asNetworkFault();
    }
}
