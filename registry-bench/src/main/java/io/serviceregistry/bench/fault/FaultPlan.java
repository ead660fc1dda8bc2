package io.serviceregistry.bench.fault;

import io.serviceregistry.testkit.NodeJava;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The parameters of a robustness test run.
 *
 * @param seed determines all random choices, but not thread scheduling or timing
 * @param kills the number of times the leader is killed
 * @param pauses the number of times the leader is paused
 * @param isolations the number of times the leader is partitioned; skipped if network namespaces are unavailable
 * @param kept the number of instances that the client library renews automatically
 * @param late the number of leases that are renewed late, but within their TTL
 * @param pace the rate multiplier of the per-node readers and writers, 1 to 20
 * @param stopAtFirst whether to check the history after each fault, and stop at the first violation
 * @param secure whether to use TLS and access control, with ongoing certificate rotation and token revocation; {@link Stage} runs only
 * @param httpWriters whether to also write concurrently through the Consul, Eureka and REST APIs; {@link Stage} runs only
 * @param java the JVM and options with which the nodes are started
 * @param settings additional YAML sections of each node's configuration; may be empty
 * @param directory an empty or new directory for configuration files, logs and data
 */
public record FaultPlan(
        long seed,
        int nodes,
        int kills,
        int pauses,
        int isolations,
        int kept,
        int late,
        int pace,
        boolean stopAtFirst,
        boolean secure,
        boolean httpWriters,
        NodeJava java,
        String settings,
        Path directory) {
    private static final int MOST_PACE = 20;

    public FaultPlan {
        if (nodes != 3 && nodes != 5) {
            throw new IllegalArgumentException("nodes: " + nodes + " (expected: 3 or 5)");
        }
        if (kills < 0 || pauses < 0 || isolations < 0) {
            throw new IllegalArgumentException(
                    "kills, pauses, isolations: " + kills + ", " + pauses + ", " + isolations + " (expected: >= 0)");
        }
        if (kept < 0 || late < 0) {
            throw new IllegalArgumentException("kept, late: " + kept + ", " + late + " (expected: >= 0)");
        }
        if (pace < 1 || pace > MOST_PACE) {
            throw new IllegalArgumentException("pace: " + pace + " (expected: 1 to " + MOST_PACE + ')');
        }
    }

    /** Returns a plan for a moderate workload on three nodes, without faults. */
    public static FaultPlan of(long seed, NodeJava java, Path directory) {
        return new FaultPlan(seed, 3, 0, 0, 0, 200, 90, 1, false, false, false, java, "", directory);
    }

    /** Returns the node ids: n1, n2 and so on. */
    List<String> nodeIds() {
        return IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
    }

    /** Returns a copy with the given numbers of leader kills, pauses and isolations. */
    public FaultPlan withFaults(int newKills, int newPauses, int newIsolations) {
        return new FaultPlan(
                seed,
                nodes,
                newKills,
                newPauses,
                newIsolations,
                kept,
                late,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that stops at the first violation. */
    public FaultPlan stoppingAtFirst() {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                true,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy with TLS and access control enabled or disabled. */
    public FaultPlan withSecure(boolean newSecure) {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                stopAtFirst,
                newSecure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that also runs {@link HttpWriters}. */
    public FaultPlan withHttpWriters() {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                stopAtFirst,
                secure,
                true,
                java,
                settings,
                directory);
    }

    /** Returns a copy with the given cluster size. */
    public FaultPlan withNodes(int newNodes) {
        return new FaultPlan(
                seed,
                newNodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy with the given number of leases that are renewed late. */
    public FaultPlan withLate(int newLate) {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                newLate,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns true if the workload is light: it has no auto-renewed or late-renewed leases, and fewer clients and reads. */
    boolean isLight() {
        return kept + late == 0;
    }

    /** Returns a copy with a {@linkplain #isLight light} workload. */
    FaultPlan withLightLoad() {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                0,
                0,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy with the given rate multiplier for the per-node readers and writers. */
    public FaultPlan withPace(int newPace) {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                newPace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that uses a subdirectory of this plan's directory. */
    public FaultPlan in(String name) {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory.resolve(name));
    }

    /** Returns a copy whose additional node configuration is replaced by the given YAML. */
    public FaultPlan withSettings(String newSettings) {
        return new FaultPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                kept,
                late,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                newSettings,
                directory);
    }
}
