package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.WeightOverride;
import java.time.Duration;
import java.util.List;

/** Formats status and weight overrides as human-readable text. */
public final class StatusOverrideFormatter {
    private StatusOverrideFormatter() {}

    public static TextTable table(List<StatusOverride> overrides, long registryTimeMillis) {
        TextTable table = new TextTable("SCOPE", "STATUS", "OWNER", "ENDS", "REASON");
        for (StatusOverride override : overrides) {
            table.row(
                    override.scope().toString(),
                    new Cell(override.status().name(), InstanceFormatter.tone(override.status())),
                    InstanceFormatter.orDash(override.owner()),
                    expiresIn(override.expiresAtMillis(), registryTimeMillis),
                    InstanceFormatter.orDash(override.reason()));
        }
        return table;
    }

    public static TextTable weightTable(List<WeightOverride> overrides, long registryTimeMillis) {
        TextTable table = new TextTable("SCOPE", "WEIGHT", "OWNER", "ENDS", "REASON");
        for (WeightOverride override : overrides) {
            table.row(
                    override.scope().toString(),
                    override.weight(),
                    InstanceFormatter.orDash(override.owner()),
                    expiresIn(override.expiresAtMillis(), registryTimeMillis),
                    InstanceFormatter.orDash(override.reason()));
        }
        return table;
    }

    /** Returns the message that confirms an override. It warns if the scope has no instances, which usually indicates a typo. */
    public static String set(OverrideRequest request, OverrideAnswer response) {
        String message = "Override of " + request.scope() + ": " + request.status()
                + (request.expiresAfter() == null ? "" : " for " + HumanDuration.format(request.expiresAfter()))
                + ", revision " + response.header().revision();
        return response.registered().orElse(1) == 0
                ? message + "\nNo instance matches yet: the override applies to instances that register later."
                : message;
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
        if (override.expiresAtMillis() != 0) {
            text.append(", expires at registry time ").append(override.expiresAtMillis());
        }
        return text.toString();
    }

    static String expiresIn(long expiresAtMillis, long registryTimeMillis) {
        if (expiresAtMillis == 0) {
            return "-";
        }
        return "in " + HumanDuration.format(Duration.ofMillis(Math.max(0, expiresAtMillis - registryTimeMillis)));
    }
}
