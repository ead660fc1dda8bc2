package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.NamespacePage;
import io.serviceregistry.client.NamespaceSummary;
import io.serviceregistry.client.NamespacesQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code namespaces} command, which lists the namespaces that contain at least one instance. */
@Command(name = "namespaces", description = "List the namespaces with their service and instance counts.")
public final class ListNamespacesCliCommand extends CliCommand {

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        NamespacesQuery query =
                NamespacesQuery.all().withPageSize(PagedListing.PAGE_SIZE).withRead(consistency.options());
        PagedListing<NamespaceSummary> all = PagedListing.fetchAll(
                token -> session.client().listNamespaces(query.withPageToken(token)),
                NamespacePage::namespaces,
                NamespacePage::nextPageToken,
                NamespacePage::header);
        var json = ServiceJson.namespaces(all.header(), all.items());
        all.print(session, json, ServiceFormatter::namespaces, "No namespace has an instance.");
    }
}
