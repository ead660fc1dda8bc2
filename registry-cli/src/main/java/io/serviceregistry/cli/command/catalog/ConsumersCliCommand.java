package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.ConsumerJson;
import io.serviceregistry.cli.output.text.ConsumerFormatter;
import io.serviceregistry.client.ConsumerPage;
import io.serviceregistry.client.ConsumersQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code consumers} command, which lists the clients that watch a service or have recently read it. */
@Command(
        name = "consumers",
        description = {
            "Show the clients that use a service.",
            "Lists its current watchers and its readers of the last hour, from all nodes."
        })
public final class ConsumersCliCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Maximum number of consumers to show. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected void execute() {
        if (limit <= 0) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: > 0)");
        }
        ConsumerPage all = readPages();
        session.print(ConsumerJson.of(namespace.value(), service, all), () -> {
            if (all.consumers().isEmpty()) {
                session.terminal().print("No consumers recorded.");
            } else {
                session.terminal().print(ConsumerFormatter.table(all));
            }
            ConsumerFormatter.notices(all).forEach(session.terminal()::notice);
        });
    }

    /** Returns the pages up to the limit as one. A node is complete only if it was so for every page. */
    private ConsumerPage readPages() {
        List<ConsumerPage.Usage> consumers = new ArrayList<>();
        Map<String, ConsumerPage.NodeReport> nodes = new TreeMap<>();
        String token = "";
        ConsumerPage page;
        do {
            int pageSize = Math.min(limit - consumers.size(), PagedListing.PAGE_SIZE);
            page = session.client().listConsumers(new ConsumersQuery(namespace.value(), service, pageSize, token));
            consumers.addAll(page.consumers());
            for (ConsumerPage.NodeReport node : page.nodes()) {
                nodes.merge(
                        node.nodeId(),
                        node,
                        (earlier, later) -> earlier.status() == ConsumerPage.Coverage.COMPLETE ? later : earlier);
            }
            token = page.nextPageToken();
        } while (page.hasNext() && consumers.size() < limit);
        return new ConsumerPage(
                page.header(),
                consumers,
                List.copyOf(nodes.values()),
                page.retention(),
                page.registered(),
                page.homeCluster(),
                token);
    }
}
