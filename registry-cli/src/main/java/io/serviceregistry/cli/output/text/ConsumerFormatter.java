package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.client.ConsumerPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats the consumers of a service as human-readable text. */
public final class ConsumerFormatter {
    private ConsumerFormatter() {}

    public static TextTable table(ConsumerPage page) {
        TextTable table =
                new TextTable("CALLER", "ADDRESS", "PROTOCOL", "SCOPE", "LAST USE", "NODES", "SERVICE (SELF-REPORTED)");
        for (ConsumerPage.Usage row : page.consumers()) {
            String scope = (row.wholeNamespace() ? "namespace" : "service")
                    + (row.cluster().isEmpty() ? "" : " in " + row.cluster());
            table.row(
                    row.caller(),
                    row.address(),
                    row.protocol(),
                    scope,
                    lastUse(row),
                    String.join(",", row.nodeIds()),
                    row.reportedService().isEmpty() ? "-" : row.reportedService());
        }
        return table;
    }

    /** Returns one line for each reason why the list may lack a consumer, or have a client that is none. */
    public static List<String> notices(ConsumerPage page) {
        List<String> lines = new ArrayList<>();
        if (page.consumers().stream().anyMatch(ConsumerPage.Usage::wholeNamespace)) {
            lines.add("A client with the scope 'namespace' fetches all services, and may not call this one.");
        }
        for (ConsumerPage.NodeReport node : page.nodes()) {
            if (node.status() != ConsumerPage.Coverage.COMPLETE
                    || node.recorded().compareTo(page.retention()) < 0) {
                lines.add("Consumers may be missing: " + node.nodeId() + ' ' + gap(node) + '.');
            }
        }
        if (!page.homeCluster().isEmpty()) {
            lines.add("The home of this namespace is the cluster " + page.homeCluster()
                    + ": run this command there too.");
        } else if (!page.registered()) {
            lines.add("The service has no instances in this cluster. If it should, check its name and --namespace.");
        }
        if (page.hasNext()) {
            lines.add("There are more consumers: raise --limit.");
        }
        return lines;
    }

    private static String gap(ConsumerPage.NodeReport node) {
        return switch (node.status()) {
            case COMPLETE -> "started only " + ago(node.recorded());
            case OVERFLOWED -> "has reached its memory limit for consumers";
            case UNREACHABLE -> "did not respond";
            case UNSUPPORTED -> "runs an older release, or has not joined yet";
            case UNRECOGNIZED -> "reports a status that this registryctl does not know";
        };
    }

    private static String lastUse(ConsumerPage.Usage row) {
        return switch (row.openWatches()) {
            case 0 -> ago(row.idle());
            case 1 -> "watching";
            default -> "watching (" + row.openWatches() + ')';
        };
    }

    private static String ago(Duration age) {
        return HumanDuration.format(age.withNanos(0)) + " ago";
    }
}
