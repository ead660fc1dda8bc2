package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.time.PollingDeadline;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code cluster status} command, which shows the role and health of each member and compares their state digests. */
@Command(
        name = "status",
        description = {
            "Show the role, health and state digest of every member.",
            "Exits with 0 if all members are healthy, there is one leader, and all digests match at"
                    + " the same log index. Otherwise exits with 1.",
            "Also lists the read replicas, which do not affect the exit code."
        })
public final class ClusterStatusCommand extends CliCommand {

    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "2m",
            paramLabel = "DURATION",
            description = "Wait up to this long for the cluster to become healthy. Without a value: 2m.")
    private Duration wait = Duration.ZERO;

    @Override
    protected void execute() {
        PollingDeadline deadline = PollingDeadline.of(session.clock(), wait, ClusterStatusPrinter.INTERVAL);
        exitWith(new ClusterStatusPrinter(session, json -> json)
                .awaitAndPrint(deadline)
                .number());
    }
}
