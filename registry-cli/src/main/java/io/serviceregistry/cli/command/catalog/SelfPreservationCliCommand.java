package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.DeletionPreview;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.Verb;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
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

        @Option(names = "--dry-run", description = "List the expired instances that are retained, and change nothing.")
        private boolean dryRun;

        @Override
        protected void execute() {
            ServiceQuery query =
                    ServiceQuery.of(service).inNamespace(namespace.value()).withFilter(InstanceFilter.ALL);
            DeletionPreview retained = DeletionPreview.read(
                    session,
                    dryRun,
                    "instance",
                    new Rule(Set.of(Verb.DISCOVER), namespace.value(), service),
                    () -> session.client()
                            .allInstances(query)
                            .filter(Instance::held)
                            .map(instance -> instance.key().instanceId()));
            ObjectNode json =
                    WriteResultJson.empty().put("namespace", namespace.value()).put("service", service);
            String subject = retained + " of " + namespace.value() + '/' + service;
            if (dryRun) {
                DeletionPreview.printDryRun(session, json, "would release " + subject, retained);
                return;
            }
            long revision =
                    session.client().releaseHold(namespace.value(), service).revision();
            session.print(
                    retained.addCount(json.put("revision", revision)),
                    "Released " + subject + ": revision " + revision);
        }
    }
}
