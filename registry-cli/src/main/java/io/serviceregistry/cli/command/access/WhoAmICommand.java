package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import picocli.CommandLine.Command;

/** The {@code whoami} command, which prints the caller's identity and permissions. */
@Command(name = "whoami", description = "Show your identity and permissions.")
public final class WhoAmICommand extends CliCommand {

    @Override
    protected void execute() {
        WhoAmIResponse identity = session.admin().call(AccessServiceGrpc.getWhoAmIMethod());
        session.print(AccessControlJson.identity(identity), AccessControlFormatter.identity(identity));
    }
}
