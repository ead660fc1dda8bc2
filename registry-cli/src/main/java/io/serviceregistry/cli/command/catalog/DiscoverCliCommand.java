package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ClusterChoiceOptions;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.InstanceFilterOption;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.PreferredZoneOptions;
import io.serviceregistry.cli.command.option.SelectorOption;
import io.serviceregistry.cli.outcome.CliException;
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
import io.serviceregistry.client.WatchQuery;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code discover} command, which lists the instances of a service. */
@Command(
        name = "discover",
        description = {
            "List the instances of a service.",
            "Lists only healthy instances by default. Explains on standard error why the others get no calls."
        })
public final class DiscoverCliCommand extends CliCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Optional with --unchecked.")
    private @Nullable String service;

    @Option(
            names = "--unchecked",
            description =
                    "List the instances that have neither a TTL nor a check, with their age. -n '*' covers all namespaces.")
    private boolean unchecked;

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

    @Mixin
    private ServiceWait wait = new ServiceWait();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec command;

    @Override
    protected void execute() throws InterruptedException {
        boolean waits = wait.isRequested(cluster.minHealthy());
        ClusterChoice choice = cluster.value(waits);
        if (unchecked) {
            if (waits || !choice.equals(ClusterChoice.DEFAULT) || zone != null || limit != 0 || !pageToken.isEmpty()) {
                throw new IllegalArgumentException(
                        "--unchecked excludes --wait, --cluster, --failover, --zone, --limit and --page-token");
            }
            UncheckedInstances.print(
                    session,
                    new WatchQuery(
                            namespace.value(),
                            service == null ? List.of() : List.of(service),
                            filter == null ? InstanceFilter.ALL : filter.value(),
                            selector.value(),
                            consistency.options(choice)));
            return;
        }
        if (service == null) {
            throw new ParameterException(command.commandLine(), "Missing required parameter: 'SERVICE'");
        }
        ServiceQuery allZones = ServiceQuery.of(service)
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value())
                .withRead(consistency.options(choice));
        ServiceQuery query = zone == null ? allZones : zone.applyTo(allZones);
        boolean federated = !choice.equals(ClusterChoice.DEFAULT);
        ClusterResult<ServiceInstances> found;
        ExplanationOutput explanation;
        Optional<CliException> timedOut;
        try (RegistryClient client = waits ? session.connectLongLived() : session.connectAsConsumer()) {
            timedOut = wait.await(
                    session,
                    client.discovery(choice),
                    query,
                    cluster.minHealthy().orElse(1));
            found = client.discovery(choice).discover(query.withLimit(limit).withPageToken(pageToken));
            explanation = explain(client, query, found.value(), federated);
        }
        ObjectNode json = explanation.addTo(ServiceJson.of(namespace.value(), found.value()));
        session.print(federated ? ServiceJson.withCluster(json, found) : json, () -> {
            print(found, federated);
            explanation.printForService();
        });
        if (timedOut.isPresent()) {
            throw timedOut.get();
        }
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
