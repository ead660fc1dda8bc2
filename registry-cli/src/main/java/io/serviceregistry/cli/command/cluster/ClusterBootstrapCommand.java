package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.install.InstallationFolder;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster bootstrap} command, which creates a cluster from nodes that wait with empty data directories. */
@Command(
        name = "bootstrap",
        description = {
            "Create a new, empty cluster from nodes that have no data.",
            "Waits until all members have started, creates the cluster, and shows its status. Changes nothing"
                    + " if the cluster exists. With access control, it needs an operator token."
        })
public final class ClusterBootstrapCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "DIR",
            description = "Use the addresses and credentials in this directory of 'cluster init'.")
    private @Nullable Path dir;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "Wait up to this long for the nodes to start and to become healthy. Default: --timeout if set, or 2m.")
    private @Nullable Duration wait;

    @Override
    protected void execute() {
        if (dir != null) {
            InstallationFolder folder = new InstallationFolder(new CertsFolder(dir));
            session.options().useDefaults(folder.grpcAddresses(), folder.certs().roots(), folder.token());
        }
        Duration limit = wait == null ? session.options().timeoutOr(Duration.ofMinutes(2)) : wait;
        PollingDeadline deadline = PollingDeadline.of(session.clock(), limit, ClusterStatusPrinter.INTERVAL);
        boolean created = bootstrap(deadline);
        session.noticeUnlessJson(
                created
                        ? "Created the cluster."
                        : "The cluster already exists, so nothing was changed. Waiting for it to be healthy.");
        exitWith(new ClusterStatusPrinter(session, json -> json.put("created", created))
                .awaitAndPrint(deadline)
                .number());
    }

    private boolean bootstrap(PollingDeadline deadline) {
        while (true) {
            try {
                return session.admin()
                        .call(AdminServiceGrpc.getBootstrapClusterMethod())
                        .getCreated();
            } catch (UnavailableException | IndeterminateException e) {
                if (!deadline.pause()) {
                    throw e;
                }
                session.noticeUnlessJson(
                        "Still waiting. " + CliErrorReport.of(e).line());
            }
        }
    }
}
