package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.federation.FederationReport;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.json.FederationJson;
import io.serviceregistry.cli.output.text.FederationFormatter;
import picocli.CommandLine.Command;

/** The {@code federation status} command, which prints every link with its mirrors on every member. */
@Command(
        name = "status",
        description = {
            "Show the links to remote clusters, and their mirrors on each node.",
            "Works without a quorum. Exits with 0 if all members respond and all mirrors are fresh and have no"
                    + " error, and with 1 otherwise."
        })
public final class FederationStatusCommand extends CliCommand {

    @Override
    protected void execute() {
        FederationReport report = FederationReport.gather(session.client(), session.allAddresses());
        session.print(FederationJson.of(report), () -> print(report));
        exitWith((report.isHealthy() ? CliExitCode.OK : CliExitCode.FAILED).number());
    }

    private void print(FederationReport report) {
        Terminal terminal = session.terminal();
        if (report.links().isEmpty()) {
            terminal.print("No remote clusters. Add one with 'federation connect'.");
        } else {
            terminal.print(FederationFormatter.links(report.links()));
        }
        if (report.links().stream().anyMatch(link -> !link.mirrors().isEmpty())) {
            terminal.print("");
            terminal.print(FederationFormatter.mirrors(report.links()));
        }
        terminal.print(FederationFormatter.errors(report));
    }
}
