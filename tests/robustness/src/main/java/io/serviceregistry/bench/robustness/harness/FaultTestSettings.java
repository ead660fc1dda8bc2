package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/**
 * The parameters that all robustness scenarios share.
 *
 * @param seed determines all random choices, but not thread scheduling or timing
 * @param replicas the number of read replicas; if there are any, the workload uses only them
 * @param lateRenewed the number of leases that are renewed late, but within their TTL
 * @param pace the rate multiplier of the per-node readers and writers, 1 to 20
 * @param java the JVM and options with which the nodes are started
 * @param settings additional YAML sections of each node's configuration; may be empty
 * @param directory an empty or new directory for configuration files, logs and data
 */
public record FaultTestSettings(
        long seed,
        int nodes,
        int replicas,
        int lateRenewed,
        int pace,
        Set<Mode> modes,
        NodeJvmCommand java,
        String settings,
        Path directory) {
    private static final int MAX_PACE = 20;

    /** The optional behaviours of a {@link FaultScenario}. */
    public enum Mode {
        /** Checks the history after each fault, and stops at the first violation. */
        STOP_AT_FIRST,
        /** Uses TLS and access control, with ongoing certificate rotation and token revocation. */
        SECURE,
        /** Also writes concurrently through the Consul, Eureka and REST APIs. */
        HTTP_WRITERS,
        /** Opens the nodes' HTTP ports, for faults that send requests to them. */
        HTTP_PORTS,

        /** Raises the limit on the bytes written to keys per second, so that key writes can fill log segments quickly. */
        BULK_KEY_WRITES,
        /** Runs no auto-renewed or late-renewed leases, and fewer clients and reads. */
        LIGHT_LOAD
    }

    public FaultTestSettings {
        modes = Set.copyOf(modes);
        if (nodes != 3 && nodes != 5) {
            throw new IllegalArgumentException("nodes: " + nodes + " (expected: 3 or 5)");
        }
        if (pace < 1 || pace > MAX_PACE) {
            throw new IllegalArgumentException("pace: " + pace + " (expected: 1 to " + MAX_PACE + ')');
        }
    }

    /** Returns a plan for a moderate workload on three nodes. */
    public static FaultTestSettings of(long seed, NodeJvmCommand java, Path directory) {
        return of(seed, 3, 1, java, directory);
    }

    public static FaultTestSettings of(long seed, int nodes, int pace, NodeJvmCommand java, Path directory) {
        return new FaultTestSettings(seed, nodes, 0, 90, pace, Set.of(), java, "", directory);
    }

    /** Returns the largest number of nodes that may be faulty while a quorum remains. */
    public int minority() {
        return (nodes - 1) / 2;
    }

    /** Configures the cluster without starting it. */
    public RegistryCluster newCluster(NodeEnvironment site) {
        RegistryCluster cluster =
                new RegistryCluster(RegistryCluster.ID, nodes, directory, java, settings, site).withReplicas(replicas);
        return has(Mode.BULK_KEY_WRITES)
                ? cluster.withKeyValueStore("max-write-size-per-second: 100MB")
                : cluster.withKeyValueStore();
    }

    public boolean has(Mode mode) {
        return modes.contains(mode);
    }

    public FaultTestSettings with(Mode mode) {
        Set<Mode> more = EnumSet.of(mode, modes.toArray(Mode[]::new));
        return new FaultTestSettings(seed, nodes, replicas, lateRenewed, pace, more, java, settings, directory);
    }

    public FaultTestSettings withReplicas(int count) {
        return new FaultTestSettings(seed, nodes, count, lateRenewed, pace, modes, java, settings, directory);
    }

    public FaultTestSettings withLateRenewed(int leases) {
        return new FaultTestSettings(seed, nodes, replicas, leases, pace, modes, java, settings, directory);
    }

    public FaultTestSettings inSubdirectory(String name) {
        return new FaultTestSettings(
                seed, nodes, replicas, lateRenewed, pace, modes, java, settings, directory.resolve(name));
    }

    public FaultTestSettings plusSettings(String yaml) {
        return new FaultTestSettings(seed, nodes, replicas, lateRenewed, pace, modes, java, settings + yaml, directory);
    }
}
