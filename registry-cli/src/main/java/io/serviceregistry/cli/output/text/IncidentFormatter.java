package io.serviceregistry.cli.output.text;

import static io.serviceregistry.cli.output.text.InstanceFormatter.orDash;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.LostInstance;
import io.serviceregistry.proto.v1.MassExpiry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the change history, lost instances and self-preservation as human-readable text. Times are in UTC, with the suffix Z. */
public final class IncidentFormatter {
    private IncidentFormatter() {}

    /** Returns the table of changes. If {@code qualified}, each instance is shown with its namespace and service. */
    public static TextTable history(List<HistoryEntry> entries, boolean qualified) {
        TextTable table =
                new TextTable("WHEN", "REVISION", "INSTANCE", "CHANGE", "BY", "FROM", "ZONE", "ENDPOINT", "DETAIL");
        for (HistoryEntry entry : entries) {
            table.row(
                    entry.getWallMillis() == 0 ? "-" : time(entry.getWallMillis()),
                    entry.getRevision(),
                    (qualified ? entry.getNamespace() + '/' + entry.getService() + '/' : "") + entry.getInstanceId(),
                    EnumNames.upperCase(entry.getReason()),
                    author(entry),
                    orDash(entry.getAddress()),
                    orDash(entry.getZone()),
                    orDash(entry.getEndpoint()),
                    orDash(entry.getDetail()));
        }
        return table;
    }

    private static String author(HistoryEntry entry) {
        if (!entry.getUser().isEmpty()) {
            return entry.getUser();
        }
        return entry.getCaller().isEmpty() ? "the registry" : entry.getCaller();
    }

    public static String massExpiry(MassExpiry expiry) {
        return TerminalEscaper.escape("Mass expiry: " + expiry.getSummary() + ", from "
                + time(expiry.getFirstAtUnixMillis()) + " to " + time(expiry.getLastAtUnixMillis()));
    }

    public static TextTable losses(List<LostInstance> losses) {
        TextTable table = new TextTable("WHEN", "SERVICE", "INSTANCE", "ZONE", "ENDPOINT", "CAUSE", "STATE");
        for (LostInstance loss : losses) {
            table.row(
                    time(loss.getLostAtUnixMillis()),
                    service(loss.getKey()),
                    loss.getKey().getInstanceId(),
                    orDash(loss.getZone()),
                    orDash(loss.getEndpoint()),
                    loss.getCrashed() ? "crash" : loss.getLeaseExpired() ? "lease" : "check",
                    loss.getRemoved() ? "removed" : loss.getHeld() ? "held" : "expired");
        }
        return table;
    }

    public static TextTable holds(List<Hold> holds) {
        TextTable table = new TextTable("SERVICE", "REMAINING", "HELD", "LIVE", "NEEDED", "ZONES");
        for (Hold hold : holds) {
            table.row(
                    hold.getNamespace() + '/' + hold.getService(),
                    HumanDuration.format(Duration.ofMillis(hold.getRemainingMillis())),
                    hold.getHeldInstances(),
                    hold.getLiveInstances(),
                    hold.getMinLiveInstances() == 0 ? "all" : Integer.toString(hold.getMinLiveInstances()),
                    hold.getZonesList().stream().map(InstanceFormatter::orDash).collect(Collectors.joining(",")));
        }
        return table;
    }

    private static String service(InstanceKey key) {
        return key.getNamespace() + '/' + key.getService();
    }

    private static String time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
