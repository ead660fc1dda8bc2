package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.option.ComposeProjectOptions;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.PollingDeadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Restarts the nodes of a Docker Compose cluster one at a time, the leader last, and waits for a healthy cluster after each. */
final class ComposeRollingRestart {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(120);
    private static final Duration INTERVAL = Duration.ofMillis(300);

    private final CliInvocationContext session;
    private final ComposeProject project;
    private final boolean recreates;

    ComposeRollingRestart(CliInvocationContext session, ComposeProject project, boolean recreates) {
        this.session = session;
        this.project = project;
        this.recreates = recreates;
    }

    void run() {
        List<ComposeNode> all = ComposeProjectOptions.nodes(project);
        ComposeNode voter = all.get(0);
        // Wait until all nodes are healthy: stopping one while another is down could lose the quorum.
        Duration timeout = session.options().timeoutOr(DEFAULT_TIMEOUT);
        ComposeClusterStatus last = awaitHealthy(
                voter, all.stream().filter(node -> !node.isReadReplica()).toList(), timeout);
        List<ComposeNode> nodes = new ArrayList<>(last.withoutUnlistedReplicas(all, session.terminal()));
        if (!last.hasAll(nodes)) {
            last = awaitHealthy(voter, nodes, timeout);
        }
        String leader = last.leader();
        // Read replicas go first, because an upgrade of the voters may raise the feature level.
        nodes.sort(Comparator.comparing(ComposeNode::isReadReplica)
                .reversed()
                .thenComparing(node -> node.id().equals(leader)));
        for (int i = 0; i < nodes.size(); i++) {
            ComposeNode node = nodes.get(i);
            session.terminal().notice("Node " + (i + 1) + " of " + nodes.size() + ": stopping " + node.id());
            int exitCode = project.stop(node);
            if (exitCode != 0) {
                session.terminal().notice("  " + node.id() + " did not shut down gracefully: exit code " + exitCode);
            }
            ComposeNode started = recreates ? project.recreate(node) : project.start(node);
            // A short --timeout must not cut off the startup of a container.
            last = awaitHealthy(
                    node.isReadReplica() ? voter : started, nodes, Collections.max(List.of(DEFAULT_TIMEOUT, timeout)));
            session.terminal().notice("  " + node.id() + " has restarted, and the cluster is healthy");
        }
        String newLeader = last.leader();
        session.print(last.json(), "All " + nodes.size() + " nodes were restarted; the leader is " + newLeader + ".");
    }

    /** Waits until the given node reports all nodes as healthy, and returns its report. */
    private ComposeClusterStatus awaitHealthy(ComposeNode node, List<ComposeNode> all, Duration limit) {
        PollingDeadline deadline = PollingDeadline.of(session.clock(), limit, INTERVAL);
        do {
            Optional<ComposeClusterStatus> healthy = ComposeClusterStatus.of(session, project, node)
                    .filter(ComposeClusterStatus::healthy)
                    .filter(status -> status.hasAll(all));
            if (healthy.isPresent()) {
                return healthy.get();
            }
        } while (deadline.pause());
        throw new CliException(
                CliExitCode.UNAVAILABLE,
                "NOT_HEALTHY",
                "after " + limit.toSeconds() + " s " + node.id()
                        + " still reports an unhealthy cluster; run 'registryctl cluster status' in its container,"
                        + " and check the container logs");
    }
}
