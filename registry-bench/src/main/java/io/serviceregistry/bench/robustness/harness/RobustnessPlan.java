package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.robustness.workload.ConcurrentHttpWriters;
import io.serviceregistry.testkit.NodeJvmCommand;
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
 * @param autoRenewed the number of instances that the client library renews automatically
 * @param lateRenewed the number of leases that are renewed late, but within their TTL
 * @param pace the rate multiplier of the per-node readers and writers, 1 to 20
 * @param stopAtFirst whether to check the history after each fault, and stop at the first violation
 * @param secure whether to use TLS and access control, with ongoing certificate rotation and token revocation; {@link ScenarioHarness} runs only
 * @param httpWriters whether to also write concurrently through the Consul, Eureka and REST APIs; {@link ScenarioHarness} runs only
 * @param java the JVM and options with which the nodes are started
 * @param settings additional YAML sections of each node's configuration; may be empty
 * @param directory an empty or new directory for configuration files, logs and data
 */
public record RobustnessPlan(
        long seed,
        int nodes,
        int kills,
        int pauses,
        int isolations,
        int autoRenewed,
        int lateRenewed,
        int pace,
        boolean stopAtFirst,
        boolean secure,
        boolean httpWriters,
        NodeJvmCommand java,
        String settings,
        Path directory) {
    private static final int MAX_PACE = 20;

    public RobustnessPlan {
        if (nodes != 3 && nodes != 5) {
            throw new IllegalArgumentException("nodes: " + nodes + " (expected: 3 or 5)");
        }
        if (kills < 0 || pauses < 0 || isolations < 0) {
            throw new IllegalArgumentException(
                    "kills, pauses, isolations: " + kills + ", " + pauses + ", " + isolations + " (expected: >= 0)");
        }
        if (autoRenewed < 0 || lateRenewed < 0) {
            throw new IllegalArgumentException("kept, late: " + autoRenewed + ", " + lateRenewed + " (expected: >= 0)");
        }
        if (pace < 1 || pace > MAX_PACE) {
            throw new IllegalArgumentException("pace: " + pace + " (expected: 1 to " + MAX_PACE + ')');
        }
    }

    /** Returns a plan for a moderate workload on three nodes, without faults. */
    public static RobustnessPlan of(long seed, NodeJvmCommand java, Path directory) {
        return new RobustnessPlan(seed, 3, 0, 0, 0, 200, 90, 1, false, false, false, java, "", directory);
    }

    /** Returns the node ids: n1, n2 and so on. */
    List<String> nodeIds() {
        return IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
    }

    /** Returns a copy with the given numbers of leader kills, pauses and isolations. */
    public RobustnessPlan withFaults(int newKills, int newPauses, int newIsolations) {
        return new RobustnessPlan(
                seed,
                nodes,
                newKills,
                newPauses,
                newIsolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that stops at the first violation. */
    public RobustnessPlan stoppingAtFirst() {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                true,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy with TLS and access control enabled or disabled. */
    public RobustnessPlan withSecure(boolean newSecure) {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                newSecure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that also runs {@link ConcurrentHttpWriters}. */
    public RobustnessPlan withHttpWriters() {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                secure,
                true,
                java,
                settings,
                directory);
    }

    /** Returns a copy with the given cluster size. */
    public RobustnessPlan withNodes(int newNodes) {
        return new RobustnessPlan(
                seed,
                newNodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy with the given number of leases that are renewed late. */
    public RobustnessPlan withLateRenewed(int newLate) {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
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
        return autoRenewed + lateRenewed == 0;
    }

    /** Returns a copy with a {@linkplain #isLight light} workload. */
    public RobustnessPlan withLightLoad() {
        return new RobustnessPlan(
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
    public RobustnessPlan withPace(int newPace) {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                newPace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory);
    }

    /** Returns a copy that uses a subdirectory of this plan's directory. */
    public RobustnessPlan inSubdirectory(String name) {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                settings,
                directory.resolve(name));
    }

    /** Returns a copy whose additional node configuration is replaced by the given YAML. */
    public RobustnessPlan withSettings(String newSettings) {
        return new RobustnessPlan(
                seed,
                nodes,
                kills,
                pauses,
                isolations,
                autoRenewed,
                lateRenewed,
                pace,
                stopAtFirst,
                secure,
                httpWriters,
                java,
                newSettings,
                directory);
    }
}
