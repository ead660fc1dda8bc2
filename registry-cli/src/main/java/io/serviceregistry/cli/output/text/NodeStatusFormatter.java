package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.NodeStatus;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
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
    public static TextTable table(List<String> addresses, Map<String, NodeStatus> statuses, Set<String> denied) {
        TextTable table = new TextTable(COLUMNS);
        for (String address : addresses) {
            NodeStatus status = statuses.get(address);
            if (status == null) {
                Object[] row = new Object[COLUMNS.length];
                Arrays.fill(row, "-");
                row[0] = address;
                row[READY_COLUMN] =
                        new Cell(denied.contains(address) ? "refuses this caller" : "no answer", TerminalColorRole.BAD);
                table.row(row);
                continue;
            }
            table.row(
                    address,
                    status.header().nodeId(),
                    status.header().role().name().toLowerCase(Locale.ROOT),
                    ready(status),
                    status.term(),
                    status.header().logIndex(),
                    status.header().revision(),
                    status.services(),
                    status.instances(),
                    status.leases(),
                    HumanDuration.format(status.uptime()),
                    status.version(),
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
    static Cell level(NodeStatus status) {
        return status.supportedFeatureLevel() > status.featureLevel()
                ? new Cell(status.featureLevel() + " of " + status.supportedFeatureLevel(), TerminalColorRole.ATTENTION)
                : Cell.of(Integer.toString(status.featureLevel()));
    }

    private static Cell ready(NodeStatus status) {
        if (!status.ready()) {
            return new Cell("no: " + status.notReadyReason(), TerminalColorRole.BAD);
        }
        return status.diskSlow().isZero()
                ? new Cell("yes", TerminalColorRole.GOOD)
                : new Cell("yes, disk slow for " + HumanDuration.format(status.diskSlow()), TerminalColorRole.BAD);
    }
}
