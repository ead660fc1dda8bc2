package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.HealthyCounts;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Formats the output of {@code watch} as human-readable text, with one line per instance or event. A {@code qualified} name has its
 * namespace.
 */
public final class WatchEventFormatter {
    private static final int KIND_WIDTH = 8;

    private WatchEventFormatter() {}

    /** Returns one line per watched instance, followed by a line with their count and the revision. */
    public static List<String> synced(WatchedInstances watched, ColorMode style, boolean qualified) {
        List<String> lines = new ArrayList<>();
        watched.all().forEach(instance -> lines.add(line("is", instance, style, qualified)));
        int count = watched.instances().size();
        lines.add("-- " + count + (count == 1 ? " instance" : " instances") + " at revision " + watched.revision()
                + "; watching for changes");
        return lines;
    }

    /** Returns the line that names the cluster of a watch, with the age of its data. */
    public static String cluster(String cluster, Optional<Duration> age, boolean stale) {
        return "-- in cluster " + TerminalEscaper.escape(cluster)
                + age.map(known -> ", at most " + HumanDuration.format(known) + " old")
                        .orElse(", of UNKNOWN AGE")
                + (stale ? "; " + ServiceFormatter.STALE : "");
    }

    /** Returns one line per change, preceded by the revision range if the changes were coalesced. */
    public static List<String> changes(
            InstanceChanges changes, WatchedInstances current, ColorMode style, boolean qualified) {
        HealthyCounts healthy = new HealthyCounts(current);
        List<String> lines = new ArrayList<>();
        if (changes.coalesced()) {
            lines.add("-- revisions " + (changes.fromRevision() + 1) + ".." + changes.toRevision() + " in one step");
        }
        changes.events()
                .forEach(event -> lines.add(
                        event(event, style, qualified) + "; " + healthy.ofServiceOf(event.key()) + " healthy"));
        return lines;
    }

    private static String event(InstanceEvent event, ColorMode style, boolean qualified) {
        String kind = event.kind().name().toLowerCase(Locale.ROOT);
        Instance instance = event.instance();
        String description = instance == null
                ? padded(kind) + name(event.key(), qualified) + ' ' + was(event.previousStatus())
                : line(kind, instance, style, qualified)
                        + (event.previousStatus() == null || event.previousStatus() == instance.status()
                                ? ""
                                : ' ' + was(event.previousStatus()));
        return description + ": " + event.reason() + " at revision " + event.revision();
    }

    private static String line(String kind, Instance instance, ColorMode style, boolean qualified) {
        String endpoint = instance.primaryEndpoint().map(Endpoint::uri).orElse("-");
        return padded(kind)
                + name(instance.key(), qualified)
                + ' '
                + style.paint(InstanceFormatter.tone(instance.status()), InstanceFormatter.statusLabel(instance))
                + ' '
                + endpoint;
    }

    private static String was(@Nullable EffectiveStatus previous) {
        return "(was " + previous + ')';
    }

    private static String name(InstanceKey key, boolean qualified) {
        return qualified ? key.toString() : key.service() + '/' + key.instanceId();
    }

    private static String padded(String kind) {
        return kind + " ".repeat(Math.max(1, KIND_WIDTH - kind.length()));
    }
}
