package io.serviceregistry.cli.command.federation;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.WriteResultJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code federation disconnect} command, which removes a link. */
@Command(
        name = "disconnect",
        description = {
            "Remove the link to a remote cluster, with its mirrors and homes.",
            "The remote cluster is not contacted. Revoke the link's token there with 'token revoke'."
        })
public final class FederationDisconnectCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the remote cluster.")
    private String name = "";

    @Override
    protected void execute() {
        var unused = session.client().removeRemote(name);
        session.print(WriteResultJson.empty().put("name", name), "Disconnected " + name + '.');
    }
}
