package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.NamespaceSummary;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code namespaces} command, which lists the namespaces that store anything. */
@Command(name = "namespaces", description = "List the namespaces that store anything, or delete one.")
public final class ListNamespacesCliCommand extends CliCommand {

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        var request = ListNamespacesRequest.newBuilder()
                .setPageSize(PagedListing.PAGE_SIZE)
                .setRead(AdminCalls.readOptions(consistency.options()));
        PagedListing<NamespaceSummary> all = PagedListing.fetchAll(
                token -> session.admin()
                        .call(
                                DiscoveryServiceGrpc.getListNamespacesMethod(),
                                request.setPageToken(token).build()),
                ListNamespacesResponse::getNamespacesList,
                ListNamespacesResponse::getNextPageToken,
                page -> AdminCalls.header(page.getHeader()));
        var json = ServiceJson.namespaces(all.header(), all.items());
        all.print(session, json, ServiceFormatter::namespaces, "No namespace stores anything.");
    }
}
