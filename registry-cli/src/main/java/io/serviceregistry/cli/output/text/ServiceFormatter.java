package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.proto.v1.NamespaceSummary;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the results of {@code discover}, {@code services} and {@code namespaces} as human-readable text. */
public final class ServiceFormatter {
    static final String STALE = "STALE: the mirror is out of date, see 'registryctl federation status'";

    private ServiceFormatter() {}

    /** Returns the footer of an instance list: the revision, the instance counts, the responding node and any warnings. */
    public static String footer(ServiceInstances found) {
        return footer(found, ", from " + source(found.header()) + age(found.header()));
    }

    /** Returns the footer for a read that named a cluster or requested failover. */
    public static String footerWithCluster(ClusterResult<ServiceInstances> found) {
        return footer(found.value(), clusterAndAge(found, found.value().header()));
    }

    /** Returns the part of a footer that names the cluster, the responding node and the age, and warns of a stale mirror. */
    public static String clusterAndAge(ClusterResult<?> result, AnswerHeader header) {
        return ", in cluster " + TerminalEscaper.escape(result.cluster()) + ", from " + header.nodeId()
                + (header.isAgeUnknown() ? ", of UNKNOWN AGE" : age(header))
                + (result.stale() ? "; " + STALE : "");
    }

    private static String age(AnswerHeader header) {
        Duration age = header.age();
        return age == null || header.isAgeUnknown() ? "" : ", at most " + HumanDuration.format(age) + " old";
    }

    private static String footer(ServiceInstances found, String origin) {
        StringBuilder line = new StringBuilder();
        line.append("revision ").append(found.header().revision());
        line.append(", ").append(found.instances().size()).append(" of ").append(found.total());
        line.append(found.total() == 1 ? " instance" : " instances");
        int omitted = found.matching() - found.instances().size();
        if (omitted > 0) {
            line.append(" (").append(omitted).append(omitted == 1 ? " more matches)" : " more match)");
        }
        line.append(origin);
        if (found.spilledOver()) {
            line.append("; SPILLED OVER: too few healthy instances in the zone, so all zones are listed");
        }
        if (found.held()) {
            line.append("; HELD: self-preservation retains expired instances, which get calls if none is live; see"
                    + " 'registryctl hold release'");
        }
        return line.toString();
    }

    /** Returns the id of the responding node, with a warning if the age of its state is unknown. */
    public static String source(AnswerHeader header) {
        return header.nodeId() + (header.isAgeUnknown() ? ", of UNKNOWN AGE (restarted without a majority)" : "");
    }

    /** Returns the message that explains why an instance list is empty. */
    public static String emptyMessage(ServiceInstances found) {
        EmptyReason reason = found.emptyReason();
        if (reason == null) {
            return "No more instances of " + found.service() + " after the previous page.";
        }
        String why = switch (reason) {
            case NO_SUCH_SERVICE -> "no instance is registered under that name";
            case ALL_LAPSED -> "every instance's lease has expired";
            case ALL_DRAINING -> "every live instance that matches is draining or out of service";
            case FILTERED_OUT ->
                "its instances are unhealthy, or the selector excludes them; --all without a selector lists them";
            case UNRECOGNIZED -> "the registry returned a reason that this version of registryctl does not recognize";
        };
        return "No instances of " + found.service() + ": " + why
                + ServiceName.elsewhere(found.service(), found.otherNamespaces()) + ".";
    }

    public static TextTable services(List<ServiceSummary> services) {
        TextTable table = new TextTable("SERVICE", "HEALTHY", "TOTAL", "STATUS", "REVISION");
        for (ServiceSummary service : services) {
            String counts = service.counts().entrySet().stream()
                    .map(count -> count.getValue() + " " + count.getKey())
                    .collect(Collectors.joining(", "));
            table.row(
                    service.service(),
                    healthyCount(service.healthy()),
                    service.total(),
                    service.held() ? counts + " (held)" : counts,
                    service.modifiedRevision());
        }
        return table;
    }

    public static TextTable namespaces(List<NamespaceSummary> namespaces) {
        TextTable table = new TextTable(
                "NAMESPACE", "SERVICES", "NOT HEALTHY", "HELD", "HEALTHY", "TOTAL", "KEYS", "SESSIONS", "OVERRIDES");
        for (NamespaceSummary each : namespaces) {
            table.row(
                    each.getNamespace() + (each.getClosed() ? " (closed)" : ""),
                    each.getServices(),
                    warnIfNonZero(each.getImpairedServices()),
                    warnIfNonZero(each.getHeldServices()),
                    each.getTotal() == 0 ? 0 : healthyCount(each.getHealthy()),
                    each.getTotal(),
                    each.getKeys(),
                    each.getSessions(),
                    each.getOverrides());
        }
        return table;
    }

    private static Cell warnIfNonZero(int services) {
        return new Cell(
                Integer.toString(services), services == 0 ? TerminalColorRole.PLAIN : TerminalColorRole.ATTENTION);
    }

    private static Cell healthyCount(int healthy) {
        return new Cell(Integer.toString(healthy), healthy == 0 ? TerminalColorRole.BAD : TerminalColorRole.PLAIN);
    }
}
