package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.ServiceText;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code services} command, which lists the services of a namespace. */
@Command(name = "services", description = "List the services of a namespace with their instance counts.")
public final class ServicesCommand implements Callable<Integer> {
    private static final int PAGE_SIZE = 1_000; // the server's maximum page size

    private final CliSession session;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    public ServicesCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ServicesQuery query =
                ServicesQuery.of(namespace.value()).withPageSize(PAGE_SIZE).withRead(consistency.options());
        List<ServiceSummary> services = new ArrayList<>();
        try (RegistryClient client = session.connect()) {
            ServicePage page = client.listServices(query);
            services.addAll(page.services());
            while (page.hasNext()) {
                page = client.listServices(query.withPageToken(page.nextPageToken()));
                services.addAll(page.services());
            }
            AnswerHeader header = page.header();
            session.print(ServiceJson.of(namespace.value(), header, services), () -> print(services, header));
        }
        return 0;
    }

    private void print(List<ServiceSummary> services, AnswerHeader header) {
        if (services.isEmpty()) {
            session.terminal().print("No services in namespace " + namespace.value() + ".");
        } else {
            session.terminal().print(ServiceText.services(services));
        }
        session.terminal().print("revision " + header.revision() + ", from " + ServiceText.source(header));
    }
}
