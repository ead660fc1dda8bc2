package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.MessageJson;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.CallerRequests;
import io.serviceregistry.proto.v1.ConsumerNode;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.ListTopCallersRequest;
import io.serviceregistry.proto.v1.ListTopCallersResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code top} command, which shows the callers that send the most requests. */
@Command(
        name = "top",
        description = {
            "Show the callers that send the most requests.",
            "Counts the requests of the last minute by caller and operation, on all nodes and over all protocols."
                    + " Needs the permission 'inspect:*/*' or 'operate:*/*'."
        })
public final class TopCommand extends CliCommand {
    static final int MAX_ROWS = 1_000;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "Maximum number of rows to show, up to " + MAX_ROWS + ". Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    protected void execute() {
        if (limit <= 0 || limit > MAX_ROWS) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: 1.." + MAX_ROWS + ')');
        }
        ListTopCallersResponse top = fetch(session.admin(), limit);
        session.print(MessageJson.of(top).without("header"), () -> {
            session.terminal().print(table(top));
            notices(top).forEach(session.terminal()::notice);
        });
    }

    static ListTopCallersResponse fetch(AdminCalls admin, int rows) {
        return admin.call(
                DiagnosticsServiceGrpc.getListTopCallersMethod(),
                ListTopCallersRequest.newBuilder().setMaxCallers(rows).build());
    }

    static TextTable table(ListTopCallersResponse top) {
        TextTable table = new TextTable("CALLER", "ADDRESS", "PROTOCOL", "OPERATION", "REQ/S", "REQUESTS", "ERRORS");
        for (CallerRequests row : top.getCallersList()) {
            String mark = row.getMaxUncountedRequests() > 0 ? "+" : "";
            table.row(
                    row.getCaller(),
                    row.getAddress().isEmpty() ? "-" : row.getAddress(),
                    row.getProtocol(),
                    row.getOperation(),
                    rate(row.getRequestsPerSecond()) + mark,
                    row.getRequests() + mark,
                    row.getErrors() == 0 ? "0" : row.getErrors() + mark + " (" + row.getError() + ')');
        }
        return table;
    }

    /** Returns the total, and one line for each reason why the table may lack requests. */
    static List<String> notices(ListTopCallersResponse top) {
        List<String> lines = new ArrayList<>();
        lines.add("All callers together: " + rate(top.getRequestsPerSecond()) + " requests per second.");
        top.getCallersList().stream()
                .mapToLong(CallerRequests::getMaxUncountedRequests)
                .filter(uncounted -> uncounted > 0)
                .max()
                .ifPresent(most -> lines.add("There are too many callers to count exactly: a row with + may lack up to "
                        + most + " requests."));
        for (ConsumerNode node : top.getNodesList()) {
            String missing = "The requests to " + node.getNodeId() + " are missing: it ";
            switch (node.getStatus()) {
                case CONSUMER_NODE_STATUS_COMPLETE -> {}
                case CONSUMER_NODE_STATUS_UNSUPPORTED ->
                    lines.add(missing + "runs an older release, or has not joined yet.");
                default -> lines.add(missing + "did not respond.");
            }
        }
        return lines;
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond < 1 ? "%.2f" : "%.1f", perSecond);
    }
}
