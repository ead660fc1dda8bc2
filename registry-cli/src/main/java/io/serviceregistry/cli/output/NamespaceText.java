package io.serviceregistry.cli.output;

import io.serviceregistry.cli.output.Table.Cell;
import io.serviceregistry.client.NamespaceSummary;
import java.util.List;

/** Formats namespace summaries as human-readable text. */
public final class NamespaceText {
    private NamespaceText() {}

    /** Returns a table with one row per namespace. */
    public static Table table(List<NamespaceSummary> namespaces) {
        Table table = new Table("NAMESPACE", "SERVICES", "NOT HEALTHY", "HELD", "HEALTHY", "TOTAL");
        for (NamespaceSummary each : namespaces) {
            table.row(
                    Cell.of(each.namespace()),
                    Cell.of(Integer.toString(each.services())),
                    trouble(each.impairedServices()),
                    trouble(each.heldServices()),
                    new Cell(Integer.toString(each.healthy()), each.healthy() == 0 ? Tone.BAD : Tone.PLAIN),
                    Cell.of(Integer.toString(each.total())));
        }
        return table;
    }

    private static Cell trouble(int services) {
        return new Cell(Integer.toString(services), services == 0 ? Tone.PLAIN : Tone.ATTENTION);
    }
}
