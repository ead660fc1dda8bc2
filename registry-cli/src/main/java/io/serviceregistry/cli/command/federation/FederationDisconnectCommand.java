package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.WriteResultJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code federation disconnect} command, which removes a link. */
@Command(
        name = "disconnect",
        description = {
            "Remove the link to a remote cluster, with its mirrors and homes.",
            "If the remote is the home of a namespace, a node first verifies that it has given the namespace up. Revoke"
                    + " the link's token in the remote cluster with 'token revoke'."
        })
public final class FederationDisconnectCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the remote cluster.")
    private String name = "";

    @Option(
            names = "--no-check",
            description = "Do not verify that the remote has given up its namespaces. Use it only if the remote is"
                    + " permanently lost, because two clusters could otherwise grant the same lock.")
    private boolean noCheck;

    @Override
    protected void execute() {
        var unused = session.client().removeRemote(name, !noCheck);
        session.print(WriteResultJson.empty().put("name", name), "Disconnected " + name + '.');
    }
}
