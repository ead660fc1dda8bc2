package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.cluster.MemberReport;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.local.NodeJvm;
import io.serviceregistry.cli.local.NodeProcess;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.time.Patience;
import io.serviceregistry.client.NodeRole;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Starts nodes of the local cluster, waits until they are ready, and prints the progress. */
final class NodeStart {
    /** Default startup timeout. Three nodes start within seconds, but may need a minute on a busy machine. */
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private static final Duration INTERVAL = Duration.ofMillis(150);
    private static final int LAST_WORDS = 3;
    private static final int LEVEL_OF_GRANTS = 4;

    private final Session session;
    private final LocalCluster cluster;
    private final Set<String> told = new HashSet<>();

    NodeStart(Session session, LocalCluster cluster) {
        this.session = session;
        this.cluster = cluster;
    }

    /** Starts the given nodes unless they are running, and returns the cluster report once all of them are healthy. */
    ClusterReport run(List<LocalNode> nodes, RestartOption restart) {
        List<NodeProcess> started =
                cluster.start(nodes, NodeJvm.ofThisProcess(), session.nodeDistribution(), restart.supervision());
        if (!started.isEmpty()) {
            session.terminal()
                    .notice("Starting "
                            + started.stream()
                                    .map(process -> process.node().id())
                                    .collect(Collectors.joining(", "))
                            + "; logs in " + cluster.root() + "/*/node.log");
        }
        return await(nodes.stream().map(LocalNode::id).collect(Collectors.toSet()), started);
    }

    /** Waits until the whole cluster is ready, without starting any node. */
    ClusterReport awaitServing() {
        Set<String> all = cluster.plan().nodes().stream().map(LocalNode::id).collect(Collectors.toSet());
        told.addAll(all);
        return await(all, List.of());
    }

    private ClusterReport await(Set<String> awaited, List<NodeProcess> started) {
        try (ClusterInspection inspection = ClusterInspection.of(session, cluster)) {
            Duration timeout = session.options().timeoutOr(LIMIT);
            Patience overall = Patience.of(session.clock(), Collections.max(List.of(LIMIT, timeout)), INTERVAL);
            Patience running = Patience.of(session.clock(), timeout, INTERVAL);
            ClusterReport report;
            do {
                report = inspection.look();
                tellProgress(report, awaited);
                tellRestarts(started);
                throwIfOneDied(started);
                if (serve(report, awaited)) {
                    return inspection.compare();
                }
                if (isStarting(report, started)) { // JVM startup does not count against --timeout
                    running = Patience.of(session.clock(), timeout, INTERVAL);
                }
            } while (!running.remaining().isNegative() && overall.pause());
            throw new CliException(
                    ExitCode.UNAVAILABLE,
                    "NOT_HEALTHY",
                    "after " + overall.elapsed().toSeconds() + " s " + report.complaint() + "; see the logs in "
                            + cluster.root());
        }
    }

    private static boolean isStarting(ClusterReport report, List<NodeProcess> started) {
        return report.members().stream()
                .filter(member ->
                        started.stream().anyMatch(process -> process.node().id().equals(member.id())))
                .map(MemberReport::status)
                .anyMatch(status -> status == null || status.header().role() == NodeRole.NOT_SERVING);
    }

    /** Returns whether the awaited nodes are healthy and there is a leader. If all nodes are awaited, the whole cluster must be ready. */
    private boolean serve(ClusterReport report, Set<String> awaited) {
        if (awaited.size() == report.members().size()) {
            return report.isServing() && (!cluster.plan().secure() || takesGrants(report));
        }
        return report.leader().isPresent()
                && report.members().stream()
                        .filter(member -> awaited.contains(member.id()))
                        .allMatch(MemberReport::healthy);
    }

    /**
     * Returns whether all members are at the feature level for grants. A new cluster reaches that level shortly after it is ready, and the
     * next command may create a token.
     */
    private static boolean takesGrants(ClusterReport report) {
        return report.members().stream()
                .map(MemberReport::status)
                .allMatch(status -> status != null && status.featureLevel() >= LEVEL_OF_GRANTS);
    }

    private void tellProgress(ClusterReport report, Set<String> awaited) {
        for (MemberReport member : report.members()) {
            if (awaited.contains(member.id()) && member.healthy() && told.add(member.id())) {
                session.terminal().notice("  " + member.id() + " is up: " + member.role());
            }
        }
    }

    private void tellRestarts(List<NodeProcess> started) {
        for (NodeProcess process : started) {
            process.findRestarts()
                    .filter(restarts -> restarts.count() > 0)
                    .map(restarts -> "  " + process.node().id() + " exited with code " + restarts.lastExitCode()
                            + " and is being restarted (" + restarts.count() + ')')
                    .filter(told::add)
                    .ifPresent(session.terminal()::notice);
        }
    }

    private void throwIfOneDied(List<NodeProcess> started) {
        for (NodeProcess process : started) {
            if (process.isGone()) {
                List<String> lastWords = process.lastWords(LAST_WORDS);
                throw new CliException(
                        ExitCode.FAILED,
                        "NODE_DIED",
                        process.node().id() + " stopped while starting: "
                                + (lastWords.isEmpty() ? "no output" : String.join(" | ", lastWords)) + " (log: "
                                + process.log() + ")");
            }
        }
    }
}
