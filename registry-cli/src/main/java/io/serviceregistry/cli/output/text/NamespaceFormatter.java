package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.NamespaceSummary;
import java.util.List;

/** Formats namespace summaries as human-readable text. */
public final class NamespaceFormatter {
    private NamespaceFormatter() {}

    public static TextTable table(List<NamespaceSummary> namespaces) {
        TextTable table = new TextTable("NAMESPACE", "SERVICES", "NOT HEALTHY", "HELD", "HEALTHY", "TOTAL");
        for (NamespaceSummary each : namespaces) {
            table.row(
                    each.namespace(),
                    each.services(),
                    warnIfNonZero(each.impairedServices()),
                    warnIfNonZero(each.heldServices()),
                    new Cell(
                            Integer.toString(each.healthy()),
                            each.healthy() == 0 ? TerminalColorRole.BAD : TerminalColorRole.PLAIN),
                    each.total());
        }
        return table;
    }

    private static Cell warnIfNonZero(int services) {
        return new Cell(
                Integer.toString(services), services == 0 ? TerminalColorRole.PLAIN : TerminalColorRole.ATTENTION);
    }
}
