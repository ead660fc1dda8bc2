package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.InstanceArguments;
import io.serviceregistry.cli.output.json.InstanceJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceAnswer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code instance} command, which prints the details of one instance. */
@Command(
        name = "instance",
        description = {
            "Show the details of an instance.",
            "Works for an instance in any status. If it gets no calls, shows each cause, who set it, and the command that ends it."
        })
public final class ShowInstanceCliCommand extends CliCommand {

    @Mixin
    private InstanceArguments arguments = new InstanceArguments();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        InstanceAnswer response = session.client().getInstance(arguments.key(), consistency.options());
        Instance instance = response.instance();
        if (response.header().isAgeUnknown()) {
            session.terminal().notice("From " + ServiceFormatter.source(response.header()));
        }
        long now = response.header().registryTimeMillis();
        ExplanationOutput explanation = ExplanationOutput.fetch(
                session,
                !instance.healthy() || instance.held(),
                () -> session.client().explainTraffic(arguments.key(), consistency.options()));
        session.print(explanation.addTo(InstanceJson.of(instance)), () -> {
            session.terminal()
                    .print(InstanceFormatter.details(instance, now, explanation.hasCauses(), session.style()));
            explanation.printForInstance();
        });
    }
}
