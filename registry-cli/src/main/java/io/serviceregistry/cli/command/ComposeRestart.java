package io.serviceregistry.cli.command;

import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.time.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Restarts the nodes of a Docker Compose cluster one at a time, the leader last, and waits for a healthy cluster after each. */
final class ComposeRestart {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration INTERVAL = Duration.ofMillis(300);

    private final Session session;
    private final ComposeProject project;
    private final boolean recreates;

    ComposeRestart(Session session, ComposeProject project, boolean recreates) {
        this.session = session;
        this.project = project;
        this.recreates = recreates;
    }

    int run() {
        List<ComposeNode> nodes = new ArrayList<>(ProjectOptions.nodes(project));
        // Wait until all nodes are healthy: stopping one while another is down could lose the quorum.
        Duration timeout = session.options().timeoutOr(LIMIT);
        ComposeStatus last = awaitWell(nodes.get(0), nodes, timeout);
        String leader = last.leader();
        nodes.sort(Comparator.comparing(node -> node.id().equals(leader)));
        for (int i = 0; i < nodes.size(); i++) {
            ComposeNode node = nodes.get(i);
            session.terminal().notice("Node " + (i + 1) + " of " + nodes.size() + ": stopping " + node.id());
            int exitCode = project.stop(node);
            if (exitCode != 0) {
                session.terminal().notice("  " + node.id() + " did not shut down gracefully: exit code " + exitCode);
            }
            ComposeNode started = recreates ? project.recreate(node) : project.start(node);
            // A short --timeout must not cut off the startup of a container.
            last = awaitWell(started, nodes, Collections.max(List.of(LIMIT, timeout)));
            session.terminal().notice("  " + node.id() + " has restarted, and the cluster is healthy");
        }
        String leads = last.leader();
        session.answer(
                last.json(),
                () -> session.terminal()
                        .answer("All " + nodes.size() + " nodes were restarted; the leader is " + leads + "."));
        return 0;
    }

    /** Waits until the given node reports all nodes as healthy members, and returns its report. */
    private ComposeStatus awaitWell(ComposeNode node, List<ComposeNode> all, Duration limit) {
        Patience patience = Patience.of(session.clock(), limit, INTERVAL);
        do {
            Optional<ComposeStatus> well = ComposeStatus.of(session, project, node)
                    .filter(ComposeStatus::allWell)
                    .filter(status -> status.names(all));
            if (well.isPresent()) {
                return well.get();
            }
        } while (patience.pause());
        throw new CliException(
                ExitCode.UNAVAILABLE,
                "NOT_HEALTHY",
                "after " + limit.toSeconds() + " s " + node.id()
                        + " still reports an unhealthy cluster; run 'registryctl cluster status' in its container,"
                        + " and check the container logs");
    }
}
