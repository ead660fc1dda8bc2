package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.cluster.ReplicaSetReport;
import io.serviceregistry.cli.cluster.ReplicaStatusReport;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;

/** Formats the status of read replicas as human-readable text. */
public final class ReplicaStatusFormatter {
    private ReplicaStatusFormatter() {}

    /** Prints a table of the replicas if there are any, and a warning if too few are ready. */
    public static void print(ReplicaSetReport replicas, Terminal terminal) {
        if (!replicas.all().isEmpty()) {
            terminal.print("");
            terminal.print(table(replicas));
        }
        if (replicas.readyCount() < replicas.minReady()) {
            terminal.print(terminal.style().paint(TerminalColorRole.ATTENTION, "Warning") + ": " + replicas.readyCount()
                    + " of the " + replicas.minReady()
                    + " replicas that replicas.min-ready requires are ready. Lease expiry may be suspended.");
        }
    }

    private static TextTable table(ReplicaSetReport replicas) {
        TextTable table =
                new TextTable("REPLICA", "GRPC", "SOURCE", "LAG", "AGE", "CONNECTIONS", "WATCHES", "VERSION", "READY");
        for (ReplicaStatusReport replica : replicas.all()) {
            ReplicaStatus reported = replica.reported();
            table.row(
                    replica.id(),
                    replica.descriptor().grpc(),
                    reported == null || reported.getSourceId().isEmpty() ? "-" : reported.getSourceId(),
                    reported == null ? "-" : reported.getLagEntries(),
                    reported == null || !reported.hasAgeMillis()
                            ? "-"
                            : HumanDuration.format(Duration.ofMillis(reported.getAgeMillis())),
                    reported == null ? "-" : reported.getConnections(),
                    reported == null ? "-" : reported.getWatches(),
                    reported == null ? "-" : reported.getVersion(),
                    replica.ready()
                            ? new Cell("yes", TerminalColorRole.GOOD)
                            : new Cell("no: " + replica.problem(), TerminalColorRole.BAD));
        }
        return table;
    }
}
