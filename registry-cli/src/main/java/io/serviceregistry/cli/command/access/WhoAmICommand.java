package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.AccessJson;
import io.serviceregistry.cli.output.text.AccessText;
import io.serviceregistry.client.Identity;
import picocli.CommandLine.Command;

/** The {@code whoami} command, which prints the caller's identity and permissions. */
@Command(name = "whoami", description = "Show your identity and permissions.")
public final class WhoAmICommand extends CliCommand {

    @Override
    protected void execute() {
        Identity identity = session.client().whoAmI();
        session.print(AccessJson.identity(identity), () -> session.terminal().print(AccessText.identity(identity)));
    }
}
