package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.federation.FederationReport;
import io.serviceregistry.cli.federation.FederationReport.Link;
import io.serviceregistry.cli.federation.FederationReport.NodeMirror;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Formats the links of a cluster and their mirrors as human-readable text. */
public final class FederationFormatter {
    private FederationFormatter() {}

    /** Returns one row for each link. */
    public static TextTable links(List<Link> links) {
        TextTable table = new TextTable("REMOTE", "PRIORITY", "ADDRESSES", "TLS", "TOKEN", "HOME OF");
        for (Link link : links) {
            RemoteLink settings = link.settings();
            table.row(
                    settings.name(),
                    settings.priority(),
                    String.join(",", settings.addresses()),
                    settings.tls() ? "yes" : "no",
                    settings.token().isEmpty() ? "no" : "yes",
                    settings.homeNamespaces().isEmpty() ? "-" : String.join(",", settings.homeNamespaces()));
        }
        return table;
    }

    /** Returns one row for each mirror on each node. */
    public static TextTable mirrors(List<Link> links) {
        TextTable table =
                new TextTable("REMOTE", "NAMESPACE", "NODE", "STATE", "AGE", "INSTANCES", "ROUND TRIP", "ERROR");
        for (Link link : links) {
            for (NodeMirror mirror : link.mirrors()) {
                MirrorStatus status = mirror.status();
                table.row(
                        link.settings().name(),
                        status.namespace(),
                        mirror.node(),
                        new Cell(
                                status.state().name(),
                                mirror.isHealthy() ? TerminalColorRole.GOOD : TerminalColorRole.BAD),
                        format(status.age(), "unknown"),
                        status.instances(),
                        format(status.roundTrip(), "-"),
                        Objects.toString(status.error(), "-"));
            }
        }
        return table;
    }

    /** Returns one line for each distinct error of a link, with the nodes that report it, and one for each node that did not respond. */
    public static List<String> errors(FederationReport report) {
        List<String> lines = new ArrayList<>();
        for (Link link : report.links()) {
            Map<String, Set<String>> nodesByError = new LinkedHashMap<>();
            link.mirrors().stream()
                    .filter(mirror -> mirror.status().error() != null)
                    .forEach(mirror -> nodesByError
                            .computeIfAbsent(mirror.status().errorMessage(), error -> new LinkedHashSet<>())
                            .add(mirror.node()));
            nodesByError.forEach((error, nodes) ->
                    lines.add(link.settings().name() + " on " + String.join(", ", nodes) + ": " + error));
        }
        report.failedNodes().forEach((node, error) -> lines.add(node + " did not respond: " + error));
        return lines.stream().map(TerminalEscaper::escape).toList();
    }

    /** Returns one line that names the remotes of the given nodes, or empty if there are none. */
    public static Optional<String> summary(Collection<List<RemoteLinkStatus>> linksOfNodes) {
        Map<String, Boolean> healthy = new LinkedHashMap<>();
        linksOfNodes.stream()
                .flatMap(List::stream)
                .forEach(remote -> healthy.merge(
                        remote.link().name(),
                        remote.mirrors().stream().allMatch(FederationReport::isHealthy),
                        Boolean::logicalAnd));
        List<String> names = new ArrayList<>();
        healthy.forEach((name, works) -> names.add(works ? name : name + " (NOT HEALTHY)"));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("Remote clusters: " + String.join(", ", names) + "; see 'registryctl federation status'");
    }

    private static String format(@Nullable Duration duration, String ifAbsent) {
        return duration == null ? ifAbsent : HumanDuration.format(duration);
    }
}
