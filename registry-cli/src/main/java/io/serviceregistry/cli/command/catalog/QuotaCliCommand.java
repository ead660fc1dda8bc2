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
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.NamespaceUsage;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.ServiceUsage;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetQuotaResponse;
import java.util.List;
import java.util.function.Function;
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
            set(
                    session,
                    namespace,
                    positive("--max-instances", maxInstances),
                    positive("--max-size", maxBytes),
                    "Set the quota of ",
                    false);
        }

        /** Rejects 0, which the API takes for no limit, and an operator for the strictest one. */
        private static long positive(String option, @Nullable Long limit) {
            if (limit != null && limit <= 0) {
                throw new IllegalArgumentException(option + ": " + limit + " (expected: > 0; omit it for no limit)");
            }
            return limit == null ? 0 : limit;
        }
    }

    @Command(
            name = "clear",
            description = "Remove the quota of a namespace. Idempotent: if there is none, it says so and succeeds.")
    public static final class Clear extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Namespace whose quota to remove.")
        private String namespace = "";

        @Override
        protected void execute() {
            PagedListing<NamespaceUsage> all = usage(token -> fetchUsage(session, ReadOptions.linearizable(), token));
            boolean exists = all.items().stream()
                    .anyMatch(each -> each.getNamespace().equals(namespace)
                            && (each.getMaxInstances() != 0 || each.getMaxSizeBytes() != 0));
            set(
                    session,
                    namespace,
                    0,
                    0,
                    exists ? "Cleared the quota of " : "Nothing changed: there is no quota for ",
                    !exists);
        }
    }

    @Command(name = "list", description = "List the usage and the quota of each namespace, and the largest services.")
    public static final class ListAll extends CliCommand {
        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            ListUsageResponse first = fetchUsage(session, consistency.options(), "");
            PagedListing<NamespaceUsage> all =
                    usage(token -> token.isEmpty() ? first : fetchUsage(session, consistency.options(), token));
            session.print(json(first, all), () -> {
                if (!all.items().isEmpty()) {
                    session.terminal().print(namespaces(all.items()));
                    session.terminal().print("");
                }
                if (!first.getLargestServicesList().isEmpty()) {
                    session.terminal().print(services(first.getLargestServicesList()));
                    session.terminal().print("");
                }
                session.terminal()
                        .print("All data: " + SizeSyntax.describe(first.getDataSizeBytes())
                                + (first.getMaxDataSizeBytes() == 0
                                        ? ""
                                        : " of " + SizeSyntax.describe(first.getMaxDataSizeBytes())));
                session.terminal().print(all.footer());
            });
        }

        private static ObjectNode json(ListUsageResponse first, PagedListing<NamespaceUsage> all) {
            ObjectNode json = WriteResultJson.empty()
                    .put("revision", all.header().revision())
                    .put("data_size_bytes", first.getDataSizeBytes())
                    .put("max_data_size_bytes", first.getMaxDataSizeBytes());
            ArrayNode namespaces = json.putArray("namespaces");
            for (NamespaceUsage each : all.items()) {
                namespaces
                        .addObject()
                        .put("namespace", each.getNamespace())
                        .put("instances", each.getInstances())
                        .put("size_bytes", each.getSizeBytes())
                        .put("max_instances", each.getMaxInstances())
                        .put("max_size_bytes", each.getMaxSizeBytes());
            }
            ArrayNode services = json.putArray("largest_services");
            for (ServiceUsage each : first.getLargestServicesList()) {
                services.addObject()
                        .put("namespace", each.getNamespace())
                        .put("service", each.getService())
                        .put("instances", each.getInstances())
                        .put("size_bytes", each.getSizeBytes());
            }
            return json;
        }

        private static TextTable namespaces(List<NamespaceUsage> namespaces) {
            TextTable table = new TextTable("NAMESPACE", "INSTANCES", "MAX INSTANCES", "SIZE", "MAX SIZE");
            for (NamespaceUsage each : namespaces) {
                table.row(
                        each.getNamespace(),
                        each.getInstances(),
                        each.getMaxInstances() == 0 ? "-" : Long.toString(each.getMaxInstances()),
                        SizeSyntax.describe(each.getSizeBytes()),
                        each.getMaxSizeBytes() == 0 ? "-" : SizeSyntax.describe(each.getMaxSizeBytes()));
            }
            return table;
        }

        private static TextTable services(List<ServiceUsage> services) {
            TextTable table = new TextTable("LARGEST SERVICES", "INSTANCES", "SIZE");
            for (ServiceUsage each : services) {
                table.row(
                        each.getNamespace() + '/' + each.getService(),
                        each.getInstances(),
                        SizeSyntax.describe(each.getSizeBytes()));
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

    private static ListUsageResponse fetchUsage(CliInvocationContext session, ReadOptions read, String pageToken) {
        var request = ListUsageRequest.newBuilder()
                .setPageSize(PagedListing.PAGE_SIZE)
                .setPageToken(pageToken)
                .setRead(AdminCalls.readOptions(read))
                .build();
        return session.admin().call(QuotaServiceGrpc.getListUsageMethod(), request);
    }

    private static PagedListing<NamespaceUsage> usage(Function<String, ListUsageResponse> fetch) {
        return PagedListing.fetchAll(
                fetch,
                ListUsageResponse::getNamespacesList,
                ListUsageResponse::getNextPageToken,
                page -> AdminCalls.header(page.getHeader()));
    }

    private static void set(
            CliInvocationContext session,
            String namespace,
            long maxInstances,
            long maxBytes,
            String message,
            boolean unchanged) {
        var request = SetQuotaRequest.newBuilder()
                .setNamespace(namespace)
                .setMaxInstances(maxInstances)
                .setMaxSizeBytes(maxBytes)
                .build();
        SetQuotaResponse response = session.admin().call(QuotaServiceGrpc.getSetQuotaMethod(), request);
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", namespace)
                .put("max_instances", maxInstances)
                .put("max_size_bytes", maxBytes)
                .put("unchanged", unchanged)
                .put("revision", response.getHeader().getRevision());
        session.print(json, List.of(TerminalEscaper.escape(message + namespace + '.')));
    }
}
