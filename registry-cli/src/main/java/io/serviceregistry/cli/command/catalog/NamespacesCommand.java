package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.json.NamespaceJson;
import io.serviceregistry.cli.output.text.NamespaceText;
import io.serviceregistry.cli.output.text.ServiceText;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.NamespacePage;
import io.serviceregistry.client.NamespaceSummary;
import io.serviceregistry.client.NamespacesQuery;
import io.serviceregistry.client.RegistryClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code namespaces} command, which lists the namespaces that contain at least one instance. */
@Command(name = "namespaces", description = "List the namespaces with their service and instance counts.")
public final class NamespacesCommand implements Callable<Integer> {
    private static final int PAGE_SIZE = 1_000; // the server's maximum page size

    private final CliSession session;

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    public NamespacesCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        NamespacesQuery query = NamespacesQuery.all().withPageSize(PAGE_SIZE).withRead(consistency.options());
        List<NamespaceSummary> namespaces = new ArrayList<>();
        try (RegistryClient client = session.connect()) {
            NamespacePage page = client.listNamespaces(query);
            namespaces.addAll(page.namespaces());
            while (page.hasNext()) {
                page = client.listNamespaces(query.withPageToken(page.nextPageToken()));
                namespaces.addAll(page.namespaces());
            }
            AnswerHeader header = page.header();
            session.print(NamespaceJson.of(header, namespaces), () -> print(namespaces, header));
        }
        return 0;
    }

    private void print(List<NamespaceSummary> namespaces, AnswerHeader header) {
        if (namespaces.isEmpty()) {
            session.terminal().print("No namespace has an instance.");
        } else {
            session.terminal().print(NamespaceText.table(namespaces));
        }
        session.terminal().print("revision " + header.revision() + ", from " + ServiceText.source(header));
    }
}
