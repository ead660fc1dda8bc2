package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.ListedOverrides;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.proto.v1.Override;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats status and weight overrides as human-readable text. */
public final class StatusOverrideFormatter {
    private StatusOverrideFormatter() {}

    public static TextTable table(List<Override> overrides, long registryTimeMillis) {
        TextTable table = new TextTable("SCOPE", "STATUS", "OWNER", "SET BY", "ENDS", "REASON");
        for (Override override : overrides) {
            EffectiveStatus status = ListedOverrides.status(override);
            table.row(
                    ListedOverrides.selection(override) + except(ListedOverrides.exceptServices(override)),
                    new Cell(status.name(), InstanceFormatter.tone(status)),
                    InstanceFormatter.orDash(override.getOwner()),
                    InstanceFormatter.orDash(override.getSetBy()),
                    expiresIn(override.getExpiresAtMillis(), registryTimeMillis),
                    InstanceFormatter.orDash(override.getReason()));
        }
        return table;
    }

    public static TextTable weightTable(List<TrafficShiftPage.Entry> overrides, long registryTimeMillis) {
        TextTable table = new TextTable("SCOPE", "WEIGHT", "SHARE", "OWNER", "SET BY", "ENDS", "REASON");
        for (TrafficShiftPage.Entry entry : overrides) {
            WeightOverride override = entry.override();
            table.row(
                    override.scope().toString(),
                    override.weight() == 0 ? "-" : Integer.toString(override.weight()),
                    entry.sharePercent().isPresent()
                            ? percent(entry.sharePercent().getAsDouble())
                            : "-",
                    InstanceFormatter.orDash(override.owner()),
                    InstanceFormatter.orDash(override.setBy()),
                    expiresIn(override.expiresAtMillis(), registryTimeMillis),
                    InstanceFormatter.orDash(override.reason()));
        }
        return table;
    }

    /** Returns the message that confirms an override. It warns if the scope has no instances, which usually indicates a typo. */
    public static List<String> set(Drain drain, DrainEffect effect, boolean dryRun) {
        Duration lifetime = effect.expiresAfter();
        List<String> lines = new ArrayList<>();
        lines.add(TerminalEscaper.escape("Override of " + drain.selection() + except(drain.exceptServices()) + ": "
                + drain.status() + (lifetime.isZero() ? "" : " for " + HumanDuration.format(lifetime))
                + outcome(effect.header(), effect.registered(), dryRun)));
        if (drain.expiresAfter() == null && !drain.selection().host().isEmpty()) {
            lines.add("The override of a host ends "
                    + (lifetime.isZero() ? "4h after its last instance has left" : "by default")
                    + ", because another machine may get its address. --for sets the time.");
        }
        if (effect.registered() == 0) {
            lines.add("No instance matches yet: the override applies to instances that register later.");
        }
        return lines;
    }

    /** Returns the end of the message that confirms a write or a dry run. */
    public static String outcome(AnswerHeader header, long registered, boolean dryRun) {
        return dryRun
                ? " would apply to " + registered + (registered == 1 ? " instance" : " instances") + " (dry run)"
                : ", revision " + header.revision();
    }

    /** Formats a percentage with up to two decimals. */
    public static String percent(double percent) {
        return BigDecimal.valueOf(Math.round(percent * 100), 2)
                        .stripTrailingZeros()
                        .toPlainString()
                + '%';
    }

    private static String except(List<String> services) {
        return services.isEmpty() ? "" : " except " + String.join(", ", services);
    }

    /** Returns a one-line description of the override that applies to an instance. */
    static String line(StatusOverride override) {
        StringBuilder text = new StringBuilder(override.status().name());
        if (!(override.scope() instanceof OverrideScope.OfInstance)) {
            text.append(" by ").append(override.scope());
        }
        if (!override.reason().isEmpty()) {
            text.append(": ").append(override.reason());
        }
        if (!override.owner().isEmpty()) {
            text.append(" (").append(override.owner()).append(')');
        }
        if (!override.setBy().isEmpty()) {
            text.append(", set by ").append(override.setBy());
        }
        if (override.expiresAtMillis() != 0) {
            text.append(", expires at registry time ").append(override.expiresAtMillis());
        }
        return text.toString();
    }

    public static String expiresIn(long expiresAtMillis, long registryTimeMillis) {
        if (expiresAtMillis == 0) {
            return "-";
        }
        return "in " + HumanDuration.format(Duration.ofMillis(Math.max(0, expiresAtMillis - registryTimeMillis)));
    }
}
