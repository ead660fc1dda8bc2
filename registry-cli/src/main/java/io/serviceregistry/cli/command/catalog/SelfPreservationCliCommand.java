package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code hold} commands, which let an operator end self-preservation for a service. */
@Command(
        name = "hold",
        description = {
            "Manage self-preservation after a mass expiry of leases.",
            "If most leases of a service expire at once, the registry holds the service: it keeps"
                    + " returning the expired instances and does not remove them."
        })
public final class SelfPreservationCliCommand extends CommandGroup {

    @Command(
            name = "release",
            description = "End self-preservation for a service whose expired instances are really down.")
    public static final class Release extends CliCommand {

        @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
        private String service = "";

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Override
        protected void execute() {
            AnswerHeader header = session.client().releaseHold(namespace.value(), service);
            session.print(
                    WriteResultJson.empty()
                            .put("namespace", namespace.value())
                            .put("service", service)
                            .put("revision", header.revision()),
                    "Released " + namespace.value() + '/' + service + ": revision " + header.revision());
        }
    }
}
