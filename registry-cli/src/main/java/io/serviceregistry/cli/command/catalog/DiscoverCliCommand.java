package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ClusterChoiceOptions;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.InstanceFilterOption;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.PreferredZoneOptions;
import io.serviceregistry.cli.command.option.SelectorOption;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.TrafficExplanation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code discover} command, which lists the instances of a service. */
@Command(
        name = "discover",
        description = {
            "List the instances of a service.",
            "Lists only healthy instances by default. Explains on standard error why the others get no calls."
        })
public final class DiscoverCliCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @ArgGroup
    private @Nullable InstanceFilterOption filter;

    @Mixin
    private SelectorOption selector = new SelectorOption();

    @ArgGroup(exclusive = false)
    private @Nullable PreferredZoneOptions zone;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of instances to list. The output includes the total number of matches.")
    private int limit;

    @Option(
            names = "--page-token",
            paramLabel = "TOKEN",
            description = "Fetch the next page, using the next_page_token from the previous JSON output.")
    private String pageToken = "";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Mixin
    private ClusterChoiceOptions cluster = new ClusterChoiceOptions();

    @Override
    protected void execute() {
        ClusterChoice choice = cluster.value();
        ServiceQuery allZones = ServiceQuery.of(service)
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value())
                .withRead(consistency.options(choice));
        ServiceQuery query = zone == null ? allZones : zone.applyTo(allZones);
        boolean federated = !choice.equals(ClusterChoice.DEFAULT);
        ClusterResult<ServiceInstances> found;
        ExplanationOutput explanation;
        try (RegistryClient client = session.connectAsConsumer()) {
            found = client.discovery(choice).discover(query.withLimit(limit).withPageToken(pageToken));
            explanation = explain(client, query, found.value(), federated);
        }
        ObjectNode json = explanation.addTo(ServiceJson.of(namespace.value(), found.value()));
        session.print(federated ? ServiceJson.withCluster(json, found) : json, () -> {
            print(found, federated);
            explanation.printForService();
        });
    }

    /** Sends a second request, unless the list already shows that all instances get equal calls. */
    private ExplanationOutput explain(
            RegistryClient client, ServiceQuery query, ServiceInstances found, boolean federated) {
        if (!pageToken.isEmpty()) {
            return new ExplanationOutput(session, null, "");
        }
        boolean allServe = found.instances().stream().allMatch(each -> each.healthy() && !each.held());
        boolean equalWeights = found.instances().stream()
                        .map(each -> each.spec().weight())
                        .distinct()
                        .count()
                <= 1;
        if (allServe && equalWeights && found.instances().size() >= found.total()) {
            return new ExplanationOutput(
                    session, new TrafficExplanation(found.header(), found.total(), 0, List.of(), 0), "");
        }
        boolean causeExpected = !allServe || found.instances().isEmpty();
        if (federated) {
            // A mirror has neither the weight overrides nor the masked drains of its cluster.
            String notice =
                    "To see why instances get no calls, run this command in their cluster, without --cluster and --failover.";
            return new ExplanationOutput(session, null, causeExpected ? notice : "");
        }
        return ExplanationOutput.fetch(session, causeExpected, () -> client.explainTraffic(query));
    }

    private void print(ClusterResult<ServiceInstances> result, boolean federated) {
        ServiceInstances found = result.value();
        if (found.instances().isEmpty()) {
            session.terminal().print(ServiceFormatter.emptyMessage(found));
        } else {
            session.terminal().print(InstanceFormatter.table(found.instances()));
        }
        session.terminal()
                .print(federated ? ServiceFormatter.footerWithCluster(result) : ServiceFormatter.footer(found));
    }
}
