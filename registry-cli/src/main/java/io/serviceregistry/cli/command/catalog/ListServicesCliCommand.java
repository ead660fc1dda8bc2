package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ClusterNameOption;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.ServiceFormatter;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code services} command, which lists the services of a namespace. */
@Command(
        name = "services",
        description = "List the services of a namespace, or of all with -n '*', with their instance counts.")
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
                .withRead(consistency.options(choice));
        List<ClusterResult<ServicePage>> pages = new ArrayList<>();
        PagedListing<ServiceSummary> all = PagedListing.fetchAll(
                token -> {
                    ClusterResult<ServicePage> page =
                            session.client().discovery(choice).listServices(query.withPageToken(token));
                    pages.add(page);
                    return page.value();
                },
                ServicePage::services,
                ServicePage::nextPageToken,
                ServicePage::header);
        var json = ServiceJson.of(namespace.value(), all.header(), all.items());
        String ifEmpty = "No services in namespace " + namespace.value() + ".";
        if (choice.isNamed()) {
            ClusterResult<ServicePage> last = pages.get(pages.size() - 1);
            String footer = "revision " + all.header().revision() + ServiceFormatter.clusterAndAge(last, all.header());
            all.print(session, ServiceJson.withCluster(json, last), ServiceFormatter::services, ifEmpty, footer);
        } else {
            all.print(session, json, ServiceFormatter::services, ifEmpty);
        }
    }
}
