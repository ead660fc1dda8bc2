package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.client.HistoryEntry;
import io.serviceregistry.client.HistoryPage;
import io.serviceregistry.client.HistoryQuery;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code history} command, which lists the recent changes to a service's instances and the callers that made them. */
@Command(
        name = "history",
        description = {
            "Show the change history of a service's instances.",
            "Lists each change with its caller and reason, newest first."
        })
public final class HistoryCliCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INSTANCE",
            description = "Instance id. Default: all instances.")
    private String instance = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of changes to show. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        if (limit <= 0) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: > 0)");
        }
        HistoryPage page = session.client().listHistory(query(limit, ""));
        List<HistoryEntry> entries = new ArrayList<>(page.entries());
        while (page.hasNext() && entries.size() < limit) {
            page = session.client().listHistory(query(limit - entries.size(), page.nextPageToken()));
            entries.addAll(page.entries());
        }
        boolean more = page.hasNext();
        session.print(AccessControlJson.history(namespace.value(), service, entries, more), () -> print(entries, more));
    }

    private HistoryQuery query(int remaining, String pageToken) {
        int pageSize = Math.min(remaining, PagedListing.PAGE_SIZE);
        return new HistoryQuery(namespace.value(), service, instance, pageSize, pageToken, consistency.options());
    }

    private void print(List<HistoryEntry> entries, boolean more) {
        if (entries.isEmpty()) {
            session.terminal().print("No changes recorded.");
        } else {
            session.terminal().print(AccessControlFormatter.history(entries));
        }
        if (more) {
            session.terminal().print("There are older changes: raise --limit.");
        }
    }
}
