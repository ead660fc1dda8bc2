package io.serviceregistry.cli.command;

import io.serviceregistry.cli.output.NamespaceJson;
import io.serviceregistry.cli.output.NamespaceText;
import io.serviceregistry.cli.output.ServiceText;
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
final class Namespaces implements Callable<Integer> {
    private static final int PAGE_SIZE = 1_000; // the server's maximum page size

    private final Session session;

    @Mixin
    private ReadConsistency consistency = new ReadConsistency();

    Namespaces(Session session) {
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
            session.answer(NamespaceJson.of(header, namespaces), () -> print(namespaces, header));
        }
        return 0;
    }

    private void print(List<NamespaceSummary> namespaces, AnswerHeader header) {
        if (namespaces.isEmpty()) {
            session.terminal().answer("No namespace has an instance.");
        } else {
            session.terminal().answer(NamespaceText.table(namespaces));
        }
        session.terminal().answer("revision " + header.revision() + ", from " + ServiceText.source(header));
    }
}
