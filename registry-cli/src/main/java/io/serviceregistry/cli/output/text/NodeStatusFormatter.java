package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Formats the status that nodes report about themselves as human-readable text. */
public final class NodeStatusFormatter {
    private static final String[] COLUMNS = {
        "ADDRESS",
        "NODE",
        "ROLE",
        "READY",
        "TERM",
        "LOG INDEX",
        "REVISION",
        "SERVICES",
        "INSTANCES",
        "LEASES",
        "UPTIME",
        "VERSION",
        "LEVEL"
    };
    private static final int READY_COLUMN = 3;

    private NodeStatusFormatter() {}

    /** Returns a table with one row per address. A node that did not respond is shown as not ready. */
    public static TextTable table(List<String> addresses, Map<String, StatusResponse> statuses, Set<String> denied) {
        TextTable table = new TextTable(COLUMNS);
        for (String address : addresses) {
            StatusResponse status = statuses.get(address);
            if (status == null) {
                Object[] row = new Object[COLUMNS.length];
                Arrays.fill(row, "-");
                row[0] = address;
                row[READY_COLUMN] = new Cell(
                        denied.contains(address) ? "rejects this caller" : "no response", TerminalColorRole.BAD);
                table.row(row);
                continue;
            }
            table.row(
                    address,
                    status.getHeader().getNodeId(),
                    EnumNames.lowerCase(status.getHeader().getRole()),
                    ready(status),
                    status.getTerm(),
                    status.getHeader().getLogIndex(),
                    status.getHeader().getRevision(),
                    status.getServices(),
                    status.getInstances(),
                    status.getLeases(),
                    HumanDuration.format(Duration.ofMillis(status.getUptimeMillis())),
                    status.getVersion(),
                    level(status));
        }
        return table;
    }

    /** Returns a warning about the members that the leader reports as stalled, or empty if there are none. */
    public static Optional<String> describeStalled(Collection<String> members) {
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of("Redundancy is reduced: no log entries are acknowledged by " + String.join(", ", members)
                        + '.');
    }

    /** Returns a cell with the active feature level, followed by the node's highest supported level if that is higher. */
    static Cell level(StatusResponse status) {
        return status.getSupportedFeatureLevel() > status.getFeatureLevel()
                ? new Cell(
                        status.getFeatureLevel() + " of " + status.getSupportedFeatureLevel(),
                        TerminalColorRole.ATTENTION)
                : Cell.of(Integer.toString(status.getFeatureLevel()));
    }

    private static Cell ready(StatusResponse status) {
        if (!status.getReady()) {
            return new Cell("no: " + status.getNotReadyReason(), TerminalColorRole.BAD);
        }
        Duration diskSlow = Duration.ofMillis(status.getDiskSlowMillis());
        return diskSlow.isZero()
                ? new Cell("yes", TerminalColorRole.GOOD)
                : new Cell("yes, disk slow for " + HumanDuration.format(diskSlow), TerminalColorRole.BAD);
    }
}
