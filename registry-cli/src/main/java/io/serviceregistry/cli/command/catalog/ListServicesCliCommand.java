package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ClusterNameOption;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code services} command, which lists the services of a namespace. */
@Command(name = "services", description = "List the services of a namespace with their instance counts.")
public final class ListServicesCliCommand extends CliCommand {

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Mixin
    private ClusterNameOption cluster = new ClusterNameOption();

    @Override
    protected void execute() {
        ClusterChoice choice = cluster.value();
        ServicesQuery query = ServicesQuery.of(namespace.value())
                .withPageSize(PagedListing.PAGE_SIZE)
                .inCluster(choice.name())
                .withRead(consistency.options(choice));
        PagedListing<ServiceSummary> all = PagedListing.fetchAll(
                token -> session.client().listServices(query.withPageToken(token)),
                ServicePage::services,
                ServicePage::nextPageToken,
                ServicePage::header);
        var json = ServiceJson.of(namespace.value(), all.header(), all.items());
        String ifEmpty = "No services in namespace " + namespace.value() + ".";
        if (choice.isNamed()) {
            String footer = "revision " + all.header().revision() + ServiceFormatter.clusterAndAge(all.header());
            all.print(
                    session, ServiceJson.withCluster(json, all.header()), ServiceFormatter::services, ifEmpty, footer);
        } else {
            all.print(session, json, ServiceFormatter::services, ifEmpty);
        }
    }
}
