package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.InstanceArguments;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code deregister} command, which removes an instance. */
@Command(name = "deregister", description = "Deregister an instance.")
public final class DeregisterCliCommand extends CliCommand {

    @Mixin
    private InstanceArguments instance = new InstanceArguments();

    @Option(
            names = "--lease",
            paramLabel = "N",
            description = "Deregister only if this is the instance's current lease. Exits with 6 if a newer lease"
                    + " has replaced it. Default: any lease.")
    private long lease;

    @Override
    protected void execute() {
        AnswerHeader header = session.client().deregister(instance.key(), lease);
        session.print(
                WriteResultJson.of(instance.key()).put("revision", header.revision()),
                "Deregistered " + instance.key() + ": revision " + header.revision());
    }
}
