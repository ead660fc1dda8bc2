package io.serviceregistry.cli.output.text;

import static io.serviceregistry.cli.output.text.InstanceFormatter.orDash;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.client.HistoryEntry;
import io.serviceregistry.client.HistorySearchPage;
import io.serviceregistry.client.HoldPage;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.LossPage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the change history, lost instances and self-preservation as human-readable text. Times are in UTC, with the suffix Z. */
public final class IncidentFormatter {
    private IncidentFormatter() {}

    /** Returns the table of changes. If {@code qualified}, each instance is shown with its namespace and service. */
    public static TextTable history(List<HistorySearchPage.Match> matches, boolean qualified) {
        TextTable table =
                new TextTable("WHEN", "REVISION", "INSTANCE", "CHANGE", "BY", "FROM", "ZONE", "ENDPOINT", "DETAIL");
        for (HistorySearchPage.Match match : matches) {
            HistoryEntry entry = match.change();
            table.row(
                    time(entry.at()),
                    entry.revision(),
                    (qualified ? service(match.key()) + '/' : "") + entry.instanceId(),
                    entry.reason().name(),
                    author(entry),
                    orDash(entry.address()),
                    orDash(match.zone()),
                    orDash(match.endpoint()),
                    orDash(entry.detail()));
        }
        return table;
    }

    private static String author(HistoryEntry entry) {
        if (!entry.user().isEmpty()) {
            return entry.user();
        }
        return entry.caller().isEmpty() ? "the registry" : entry.caller();
    }

    public static String massExpiry(LossPage.MassExpiry expiry) {
        return TerminalEscaper.escape(
                "Mass expiry: " + expiry.summary() + ", from " + time(expiry.first()) + " to " + time(expiry.last()));
    }

    public static TextTable losses(List<LossPage.Loss> losses) {
        TextTable table = new TextTable("WHEN", "SERVICE", "INSTANCE", "ZONE", "ENDPOINT", "CAUSE", "STATE");
        for (LossPage.Loss loss : losses) {
            table.row(
                    time(loss.at()),
                    service(loss.key()),
                    loss.key().instanceId(),
                    orDash(loss.zone()),
                    orDash(loss.endpoint()),
                    loss.leaseExpired() ? "lease" : "check",
                    loss.removed() ? "removed" : loss.held() ? "held" : "expired");
        }
        return table;
    }

    public static TextTable holds(List<HoldPage.Hold> holds) {
        TextTable table = new TextTable("SERVICE", "REMAINING", "HELD", "LIVE", "NEEDED", "ZONES");
        for (HoldPage.Hold hold : holds) {
            table.row(
                    hold.namespace() + '/' + hold.service(),
                    HumanDuration.format(hold.remaining()),
                    hold.held(),
                    hold.live(),
                    hold.minLive() == 0 ? "all" : Integer.toString(hold.minLive()),
                    hold.zones().stream().map(InstanceFormatter::orDash).collect(Collectors.joining(",")));
        }
        return table;
    }

    private static String service(InstanceKey key) {
        return key.namespace() + '/' + key.service();
    }

    private static String time(@Nullable Instant time) {
        return time == null ? "-" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
