package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ComposeRestartOptions;
import io.serviceregistry.cli.command.option.NoRestartOption;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalCluster.StopReport;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
                    + " load the current jars, so this also rolls out a new version. Read replicas restart first.",
            "With --compose, restarts a Docker Compose cluster like the one in docker-compose.yml."
                    + " Uses the project in the working directory by default."
        })
public final class RollingRestartCommand extends CliCommand {

    @Mixin
    private NoRestartOption restart = new NoRestartOption();

    @ArgGroup(exclusive = false)
    private @Nullable ComposeRestartOptions compose;

    @Override
    protected void execute() {
        if (compose != null) {
            new ComposeRollingRestart(session, ComposeProject.find(compose.composeArguments()), compose.recreates())
                    .run();
            return;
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
            new LocalNodeStarter(session, cluster).run(List.of(node), restart);
            new LocalNodeStarter(session, cluster).awaitServing();
        }
        ClusterStatusReport last = new LocalNodeStarter(session, cluster).awaitServing();
        session.print(
                NodeStatusJson.of(last),
                "All " + order.size() + " nodes were restarted; the leader is "
                        + last.leader().orElse("unknown") + ".");
    }

    private List<LocalNode> leaderLast(LocalCluster cluster) {
        // Wait until all nodes are healthy: stopping one while another is down could lose the quorum.
        String leader =
                new LocalNodeStarter(session, cluster).awaitServing().leader().orElse("");
        List<LocalNode> nodes = new ArrayList<>(cluster.spec().replicas());
        nodes.addAll(cluster.spec().nodes());
        nodes.sort(Comparator.comparing(node -> node.id().equals(leader)));
        return nodes;
    }
}
