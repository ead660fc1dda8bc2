package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.option.NoRestartOption;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.local.LocalNodeProcess;
import io.serviceregistry.cli.local.NodeCommandLine;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.proto.v1.NodeRole;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Starts nodes of the local cluster, waits until they are ready, and prints the progress. */
final class LocalNodeStarter {
    /** Default startup timeout. Three nodes start within seconds, but may need a minute on a busy machine. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(90);

    private static final Duration INTERVAL = Duration.ofMillis(150);
    private static final int LOG_TAIL_LINES = 3;

    private final CliInvocationContext session;
    private final LocalCluster cluster;
    private final Set<String> printed = new HashSet<>();

    LocalNodeStarter(CliInvocationContext session, LocalCluster cluster) {
        this.session = session;
        this.cluster = cluster;
    }

    /** Starts the given nodes unless they are running, and returns the cluster report once all of them are healthy. */
    ClusterStatusReport run(List<LocalNode> nodes, NoRestartOption restart) {
        List<LocalNodeProcess> started = cluster.start(
                nodes, NodeCommandLine.ofThisProcess(), session.nodeDistribution(), restart.supervision());
        if (!started.isEmpty()) {
            List<String> ids =
                    started.stream().map(process -> process.node().id()).toList();
            session.terminal()
                    .notice("Starting " + String.join(", ", ids) + "; logs in " + cluster.root() + "/*/node.log");
        }
        return await(nodes.stream().map(LocalNode::id).collect(Collectors.toSet()), started);
    }

    /** Waits until the whole cluster is ready, without starting any node. */
    ClusterStatusReport awaitServing() {
        Set<String> all = cluster.spec().allNodes().stream().map(LocalNode::id).collect(Collectors.toSet());
        printed.addAll(all);
        return await(all, List.of());
    }

    private ClusterStatusReport await(Set<String> awaited, List<LocalNodeProcess> started) {
        try (ClusterInspector inspection = ClusterInspector.of(session, cluster)) {
            Duration timeout = session.options().timeoutOr(DEFAULT_TIMEOUT);
            PollingDeadline overall =
                    PollingDeadline.of(session.clock(), Collections.max(List.of(DEFAULT_TIMEOUT, timeout)), INTERVAL);
            PollingDeadline running = PollingDeadline.of(session.clock(), timeout, INTERVAL);
            ClusterStatusReport report;
            do {
                report = inspection.poll();
                printProgress(report, awaited);
                printRestarts(started);
                throwIfAnyExited(started);
                if (areServing(report, awaited) && areReplicasReady(report, awaited, inspection)) {
                    return inspection.compare();
                }
                if (isStarting(report, started)
                        || isReplicaStarting(started)) { // JVM startup does not count against --timeout
                    running = PollingDeadline.of(session.clock(), timeout, INTERVAL);
                }
            } while (!running.remaining().isNegative() && overall.pause());
            throw new CliException(
                    CliExitCode.UNAVAILABLE,
                    "NOT_HEALTHY",
                    "after " + overall.elapsed().toSeconds() + " s " + problem(report) + "; see the logs in "
                            + cluster.root());
        }
    }

    private static String problem(ClusterStatusReport report) {
        return report.replicas()
                .findProblem()
                .filter(problem -> report.isServing())
                .orElseGet(report::problem);
    }

    /** Also queries each replica itself, because the leader's last report may be from its previous process. */
    private boolean areReplicasReady(ClusterStatusReport report, Set<String> awaited, ClusterInspector inspection) {
        return cluster.spec().replicas().stream()
                .filter(replica -> awaited.contains(replica.id()))
                .allMatch(replica ->
                        report.replicas().isReady(replica.reportedId()) && inspection.isReady(replica.grpcAddress()));
    }

    private static boolean isReplicaStarting(List<LocalNodeProcess> started) {
        return started.stream()
                .map(LocalNodeProcess::node)
                .anyMatch(node -> node.isReplica() && !ClusterInspector.isListening(node.grpcAddress(), INTERVAL));
    }

    private static boolean isStarting(ClusterStatusReport report, List<LocalNodeProcess> started) {
        return report.members().stream()
                .filter(member ->
                        started.stream().anyMatch(process -> process.node().id().equals(member.id())))
                .map(MemberStatusReport::status)
                .anyMatch(status -> status == null || status.getHeader().getRole() == NodeRole.NODE_ROLE_NOT_SERVING);
    }

    /** Returns whether the awaited nodes are healthy and there is a leader. If all nodes are awaited, the whole cluster must be ready. */
    private static boolean areServing(ClusterStatusReport report, Set<String> awaited) {
        if (report.members().stream().map(MemberStatusReport::id).allMatch(awaited::contains)) {
            return report.isServing();
        }
        return report.leader().isPresent()
                && report.members().stream()
                        .filter(member -> awaited.contains(member.id()))
                        .allMatch(MemberStatusReport::healthy);
    }

    private void printProgress(ClusterStatusReport report, Set<String> awaited) {
        for (MemberStatusReport member : report.members()) {
            if (awaited.contains(member.id()) && member.healthy() && printed.add(member.id())) {
                session.terminal().notice("  " + member.id() + " is up: " + member.role());
            }
        }
    }

    private void printRestarts(List<LocalNodeProcess> started) {
        for (LocalNodeProcess process : started) {
            process.findSupervisorState()
                    .filter(restarts -> restarts.count() > 0)
                    .map(restarts -> "  " + process.node().id() + " exited with code " + restarts.lastExitCode()
                            + " and is being restarted (" + restarts.count() + ')')
                    .filter(printed::add)
                    .ifPresent(session.terminal()::notice);
        }
    }

    private void throwIfAnyExited(List<LocalNodeProcess> started) {
        for (LocalNodeProcess process : started) {
            if (process.isFullyStopped()) {
                List<String> logTail = process.lastOutput(LOG_TAIL_LINES);
                throw new CliException(
                        CliExitCode.FAILED,
                        "NODE_DIED",
                        process.node().id() + " stopped while starting: "
                                + (logTail.isEmpty() ? "no output" : String.join(" | ", logTail)) + " (log: "
                                + process.log() + ")");
            }
        }
    }
}
