package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.json.IncidentJson;
import io.serviceregistry.cli.output.text.IncidentFormatter;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.DurationSyntax;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.SearchHistoryResponse;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code history} command, which lists the recent changes to a service's instances and the callers that made them. */
@Command(
        name = "history",
        description = {
            "Show the change history of instances, including removed ones.",
            "Lists each change with its caller, reason, zone and endpoint, newest first."
        })
public final class HistoryCliCommand extends CliCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Default: all services.")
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

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Earliest time: an age such as 15m, or a time with its offset, such as 2026-03-01T14:00Z.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Latest time, in the same forms as --since.")
    private @Nullable String until;

    @Mixin
    private IncidentScopeOptions scope = new IncidentScopeOptions();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    @Override
    protected void execute() {
        if (limit <= 0) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: > 0)");
        }
        Instant from = time("--since", since);
        Instant to = time("--until", until);
        if (from != null && to != null && to.isBefore(from)) {
            throw new IllegalArgumentException("--until: " + until + " (expected: not before --since)");
        }
        String namespace = scope.namespaceFor(service);
        String name = IncidentScopeOptions.nameOf(service);
        List<HistoryEntry> entries = new ArrayList<>();
        var request = SearchHistoryRequest.newBuilder()
                .setNamespace(namespace)
                .setService(name)
                .setInstanceId(instance)
                .setRead(AdminCalls.readOptions(consistency.options()))
                .setZone(scope.zone())
                .setMinAtUnixMillis(bound(from))
                .setMaxAtUnixMillis(bound(to));
        do {
            request.setPageSize(Math.min(limit - entries.size(), PagedListing.PAGE_SIZE));
            SearchHistoryResponse page = session.admin()
                    .inHomeOf(namespace)
                    .call(IncidentServiceGrpc.getSearchHistoryMethod(), request.build());
            entries.addAll(page.getEntriesList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty() && entries.size() < limit);
        boolean more = !request.getPageToken().isEmpty();
        session.print(IncidentJson.history(namespace, name, entries, more), () -> print(entries, more));
    }

    private @Nullable Instant time(String option, @Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            Instant time = DurationSyntax.parse(text)
                    .map(age -> session.clock().now().minus(age))
                    .orElseGet(() -> OffsetDateTime.parse(toIso(text)).toInstant());
            return Instant.ofEpochMilli(time.toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    option + ": '" + text
                            + "' (expected: an age such as 15m, or a time with its offset, such as 2026-03-01T14:00Z)",
                    e);
        }
    }

    /** The fields of the request are unsigned, and 0 means no limit. */
    private static long bound(@Nullable Instant time) {
        return time == null ? 0 : Math.max(1, time.toEpochMilli());
    }

    private void print(List<HistoryEntry> entries, boolean more) {
        if (entries.isEmpty()) {
            session.terminal().print("No changes of instances are recorded.");
        } else {
            session.terminal().print(IncidentFormatter.history(entries, service.isEmpty()));
        }
        if (more) {
            session.terminal().print("There are older changes: raise --limit.");
        }
    }

    /** Also accepts a space before the time or the offset, the suffix UTC, and an offset without a colon, as {@code date} prints it. */
    private static String toIso(String time) {
        return time.strip()
                .replaceFirst(" (?=\\d)", "T")
                .replace(" ", "")
                .replaceFirst("UTC$", "Z")
                .replace("UTC", "")
                .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
    }
}
