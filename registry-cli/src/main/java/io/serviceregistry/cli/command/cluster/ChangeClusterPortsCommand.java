package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NoRestartOption;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalClusterSpec;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.output.text.ClusterStatusFormatter;
import io.serviceregistry.cli.output.text.ReplicaStatusFormatter;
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
public final class ChangeClusterPortsCommand extends CliCommand {

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            required = true,
            description = "New port offset. N is added to every default port.")
    private int portOffset;

    @Mixin
    private NoRestartOption restart = new NoRestartOption();

    @Override
    protected void execute() {
        LocalCluster previous = session.localCluster();
        LocalClusterSpec plan = previous.spec().withPortOffset(portOffset);
        previous.stopAll();
        LocalCluster cluster = previous.moved(plan);
        ClusterStatusReport report = new LocalNodeStarter(session, cluster).run(plan.allNodes(), restart);
        session.print(NodeStatusJson.of(report), () -> {
            session.terminal().print(ClusterStatusFormatter.table(report));
            ReplicaStatusFormatter.print(report.replicas(), session.terminal());
        });
    }
}
