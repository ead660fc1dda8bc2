package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.NamespacesQuery;
import io.serviceregistry.client.UsagePage;
import io.serviceregistry.internal.SizeSyntax;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The {@code quota} commands, with which an operator sees and limits how much each namespace stores. */
@Command(name = "quota", description = "Show and limit how much each namespace stores.")
public final class QuotaCliCommand extends CommandGroup {
    @Command(
            name = "set",
            description = {
                "Replace the quota of a namespace.",
                "Existing data stays even if it exceeds the quota. A limit that you omit is removed."
            })
    public static final class SetQuota extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Namespace to limit.")
        private String namespace = "";

        @Option(names = "--max-instances", paramLabel = "N", description = "Maximum number of instances.")
        private @Nullable Long maxInstances;

        @Option(
                names = "--max-size",
                paramLabel = "SIZE",
                converter = Size.class,
                description = "Maximum size of the instances, overrides, sessions, locks and keys, such as 16MB.")
        private @Nullable Long maxBytes;

        @Override
        protected void execute() {
            if (maxInstances == null && maxBytes == null) {
                throw new IllegalArgumentException("specify --max-instances, --max-size or both");
            }
            set(session, namespace, positive("--max-instances", maxInstances), positive("--max-size", maxBytes), "Set");
        }

        /** Rejects 0, which the API takes for no limit, and an operator for the strictest one. */
        private static long positive(String option, @Nullable Long limit) {
            if (limit != null && limit <= 0) {
                throw new IllegalArgumentException(option + ": " + limit + " (expected: > 0; omit it for no limit)");
            }
            return limit == null ? 0 : limit;
        }
    }

    @Command(name = "clear", description = "Remove the quota of a namespace.")
    public static final class Clear extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Namespace whose quota to remove.")
        private String namespace = "";

        @Override
        protected void execute() {
            set(session, namespace, 0, 0, "Cleared");
        }
    }

    @Command(name = "list", description = "List the usage and the quota of each namespace, and the largest services.")
    public static final class ListAll extends CliCommand {
        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            NamespacesQuery query =
                    NamespacesQuery.all().withPageSize(PagedListing.PAGE_SIZE).withRead(consistency.options());
            UsagePage first = session.client().listUsage(query);
            PagedListing<UsagePage.NamespaceUsage> all = PagedListing.fetchAll(
                    token -> token.isEmpty() ? first : session.client().listUsage(query.withPageToken(token)),
                    UsagePage::namespaces,
                    UsagePage::nextPageToken,
                    UsagePage::header);
            session.print(json(first, all), () -> {
                if (!all.items().isEmpty()) {
                    session.terminal().print(namespaces(all.items()));
                    session.terminal().print("");
                }
                if (!first.largestServices().isEmpty()) {
                    session.terminal().print(services(first.largestServices()));
                    session.terminal().print("");
                }
                session.terminal()
                        .print("All data: " + SizeSyntax.describe(first.dataSizeBytes())
                                + (first.maxDataSizeBytes() == 0
                                        ? ""
                                        : " of " + SizeSyntax.describe(first.maxDataSizeBytes())));
                session.terminal().print(all.footer());
            });
        }

        private static ObjectNode json(UsagePage first, PagedListing<UsagePage.NamespaceUsage> all) {
            ObjectNode json = WriteResultJson.empty()
                    .put("revision", all.header().revision())
                    .put("data_size_bytes", first.dataSizeBytes())
                    .put("max_data_size_bytes", first.maxDataSizeBytes());
            ArrayNode namespaces = json.putArray("namespaces");
            for (UsagePage.NamespaceUsage each : all.items()) {
                namespaces
                        .addObject()
                        .put("namespace", each.namespace())
                        .put("instances", each.instances())
                        .put("size_bytes", each.sizeBytes())
                        .put("max_instances", each.maxInstances())
                        .put("max_size_bytes", each.maxSizeBytes());
            }
            ArrayNode services = json.putArray("largest_services");
            for (UsagePage.ServiceUsage each : first.largestServices()) {
                services.addObject()
                        .put("namespace", each.namespace())
                        .put("service", each.service())
                        .put("instances", each.instances())
                        .put("size_bytes", each.sizeBytes());
            }
            return json;
        }

        private static TextTable namespaces(List<UsagePage.NamespaceUsage> namespaces) {
            TextTable table = new TextTable("NAMESPACE", "INSTANCES", "MAX INSTANCES", "SIZE", "MAX SIZE");
            for (UsagePage.NamespaceUsage each : namespaces) {
                table.row(
                        each.namespace(),
                        each.instances(),
                        each.maxInstances() == 0 ? "-" : Long.toString(each.maxInstances()),
                        SizeSyntax.describe(each.sizeBytes()),
                        each.maxSizeBytes() == 0 ? "-" : SizeSyntax.describe(each.maxSizeBytes()));
            }
            return table;
        }

        private static TextTable services(List<UsagePage.ServiceUsage> services) {
            TextTable table = new TextTable("LARGEST SERVICES", "INSTANCES", "SIZE");
            for (UsagePage.ServiceUsage each : services) {
                table.row(
                        each.namespace() + '/' + each.service(),
                        each.instances(),
                        SizeSyntax.describe(each.sizeBytes()));
            }
            return table;
        }
    }

    /** Parses a size with its unit. */
    static final class Size implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return SizeSyntax.parse(text)
                    .orElseThrow(() -> new TypeConversionException(text + " (expected: " + SizeSyntax.EXPECTED + ')'));
        }
    }

    private static void set(
            CliInvocationContext session, String namespace, long maxInstances, long maxBytes, String verb) {
        if (namespace.isBlank()) { // most likely an unset shell variable, which the API would take for "default"
            throw new IllegalArgumentException("NAMESPACE: empty (expected: a name, such as default)");
        }
        AnswerHeader header = session.client().setQuota(namespace, maxInstances, maxBytes);
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", namespace)
                .put("max_instances", maxInstances)
                .put("max_size_bytes", maxBytes)
                .put("revision", header.revision());
        session.print(json, List.of(TerminalEscaper.escape(verb + " the quota of " + namespace + '.')));
    }
}
