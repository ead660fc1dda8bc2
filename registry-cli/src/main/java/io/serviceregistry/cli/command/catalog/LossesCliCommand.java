package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.json.IncidentJson;
import io.serviceregistry.cli.output.text.IncidentFormatter;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.LostInstance;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code losses} command, which lists the mass expiries and the lost instances of the last hour. */
@Command(
        name = "losses",
        description = {
            "List the mass expiries and the lost instances of the last hour.",
            "An instance is lost if it reported a crash, its lease expired or a critical check removed it, unless it was"
                    + " drained, has returned or was replaced."
        })
public final class LossesCliCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Default: all services.")
    private String service = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of instances to show. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Mixin
    private IncidentScopeOptions scope = new IncidentScopeOptions();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        if (limit <= 0) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: > 0)");
        }
        List<LostInstance> losses = new ArrayList<>();
        String namespace = scope.namespaceFor(service);
        var request = ListLossesRequest.newBuilder()
                .setNamespace(namespace)
                .setService(IncidentScopeOptions.nameOf(service))
                .setRead(AdminCalls.readOptions(consistency.options()))
                .setZone(scope.zone());
        ListLossesResponse page;
        do {
            request.setPageSize(Math.min(limit - losses.size(), PagedListing.PAGE_SIZE));
            page = session.admin().inHomeOf(namespace).call(IncidentServiceGrpc.getListLossesMethod(), request.build());
            losses.addAll(page.getInstancesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty() && losses.size() < limit);

        String none = namespace.isEmpty()
                ? "No lost instances."
                : "No lost instances match in the namespace " + namespace + ".";
        List<String> lines = new ArrayList<>();
        page.getMassExpiriesList().forEach(each -> lines.add(IncidentFormatter.massExpiry(each)));
        lines.addAll(
                losses.isEmpty()
                        ? List.of(none)
                        : IncidentFormatter.losses(losses).lines(session.style()));
        if (!request.getPageToken().isEmpty()) {
            lines.add("Showing " + losses.size() + " of " + page.getTotal() + " lost instances: raise --limit.");
        }
        session.print(IncidentJson.losses(page, losses), lines);
    }
}
