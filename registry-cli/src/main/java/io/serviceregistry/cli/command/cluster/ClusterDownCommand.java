package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalCluster.StopReport;
import io.serviceregistry.cli.output.json.WriteResultJson;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code cluster down} command, which stops all nodes of the local cluster. */
@Command(
        name = "down",
        description = {
            "Stop the local cluster.",
            "Nodes shut down gracefully, and are killed if they have not stopped after 15s."
                    + " Registrations stay on disk, and leases do not expire while the cluster is down."
        })
public final class ClusterDownCommand extends CliCommand {

    @Option(names = "--delete-data", description = "Also delete the cluster's files, including all registry data.")
    private boolean deleteData;

    @Override
    protected void execute() {
        Optional<LocalCluster> cluster = session.findLocalCluster();
        StopReport report = cluster.map(LocalCluster::stopAll).orElse(new StopReport(List.of(), List.of()));
        if (deleteData) {
            cluster.ifPresent(LocalCluster::delete);
        }
        boolean deleted = deleteData && cluster.isPresent();
        session.print(json(report, deleted), () -> print(report, deleted));
    }

    private static ObjectNode json(StopReport report, boolean deleted) {
        ObjectNode json = WriteResultJson.empty();
        report.stopped().forEach(json.putArray("stopped")::add);
        report.killed().forEach(json.putArray("killed")::add);
        return json.put("data_deleted", deleted);
    }

    private void print(StopReport report, boolean deleted) {
        String stopped = "Stopped " + String.join(", ", report.stopped()) + '.';
        session.terminal().print(report.stopped().isEmpty() ? "No node was running." : stopped);
        if (!report.killed().isEmpty()) {
            session.terminal().print("Killed after the shutdown timeout: " + String.join(", ", report.killed()) + '.');
        }
        if (deleted) {
            session.terminal().print("Deleted the data.");
        }
    }
}
