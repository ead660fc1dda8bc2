package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.local.ClusterPlan;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.output.ClusterText;
import io.serviceregistry.cli.output.NodeJson;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster move} command, which restarts all nodes of the local cluster on different ports. */
@Command(
        name = "move",
        description = {
            "Restart the local cluster on different ports, keeping its data.",
            "This simulates moving a whole cluster to other machines or host names. Nodes are"
                    + " identified by their ids and data directories, and reach each other at the addresses"
                    + " they are started with."
        })
final class ClusterMove implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            required = true,
            description = "New port offset. N is added to every default port.")
    private int portOffset;

    @Mixin
    private RestartOption restart = new RestartOption();

    ClusterMove(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        LocalCluster former = session.localCluster();
        ClusterPlan plan = former.plan().elsewhere(portOffset);
        former.stopAll();
        LocalCluster cluster = former.moved(plan);
        ClusterReport report = new NodeStart(session, cluster).run(plan.nodes(), restart);
        session.answer(NodeJson.of(report), () -> session.terminal().answer(ClusterText.table(report)));
        return 0;
    }
}
