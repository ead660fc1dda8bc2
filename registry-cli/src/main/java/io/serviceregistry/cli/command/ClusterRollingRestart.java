package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalCluster.StopReport;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.output.NodeJson;
import io.serviceregistry.cli.output.Terminal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code cluster rolling-restart} command, which restarts the nodes of a local or Compose cluster without downtime. */
@Command(
        name = "rolling-restart",
        description = {
            "Gracefully restart the nodes one at a time, the leader last.",
            "Waits until the whole cluster is healthy before it stops the next node. Restarted nodes"
                    + " load the current jars, so this also rolls out a new version.",
            "With --compose, restarts a Docker Compose cluster like the one in docker-compose.yml."
                    + " Uses the project in the working directory by default."
        })
final class ClusterRollingRestart implements Callable<Integer> {
    private final Session session;

    @Mixin
    private RestartOption restart = new RestartOption();

    @ArgGroup(exclusive = false)
    private @Nullable ComposeOptions compose;

    ClusterRollingRestart(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (compose != null) {
            return new ComposeRestart(session, ComposeProject.find(compose.forCompose()), compose.recreates()).run();
        }
        LocalCluster cluster = session.localCluster();
        List<LocalNode> order = leaderLast(cluster);
        Terminal terminal = session.terminal();
        for (int i = 0; i < order.size(); i++) {
            LocalNode node = order.get(i);
            terminal.notice("Node " + (i + 1) + " of " + order.size() + ": stopping " + node.id());
            StopReport stopped = cluster.stop(List.of(node));
            if (!stopped.killed().isEmpty()) {
                terminal.notice("  " + node.id() + " did not stop in time and was killed");
            }
            new NodeStart(session, cluster).run(List.of(node), restart);
            new NodeStart(session, cluster).awaitServing();
        }
        ClusterReport last = new NodeStart(session, cluster).awaitServing();
        session.answer(
                NodeJson.of(last),
                () -> terminal.answer("All " + order.size() + " nodes were restarted; the leader is "
                        + last.leader().orElse("unknown") + "."));
        return 0;
    }

    private List<LocalNode> leaderLast(LocalCluster cluster) {
        // Wait until all nodes are healthy: stopping one while another is down could lose the quorum.
        String leader = new NodeStart(session, cluster).awaitServing().leader().orElse("");
        List<LocalNode> nodes = new ArrayList<>(cluster.plan().nodes());
        nodes.sort(Comparator.comparing(node -> node.id().equals(leader)));
        return nodes;
    }
}
