package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.ClusterStatusReport.DigestComparison;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.cluster.ReplicaStatusReport;
import io.serviceregistry.cli.local.SupervisorState;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Formats the status of a cluster as human-readable text. */
public final class ClusterStatusFormatter {
    private ClusterStatusFormatter() {}

    public static TextTable table(ClusterStatusReport report) {
        TextTable table = new TextTable(
                "NODE", "ROLE", "HEALTHY", "GRPC", "PEER", "REVISION", "LOG INDEX", "DIGEST", "AGREED AT", "LEVEL");
        for (MemberStatusReport member : report.members()) {
            DigestAtIndex position = member.position();
            table.row(
                    member.id(),
                    role(member),
                    health(member),
                    member.descriptor().grpc().isEmpty()
                            ? "-"
                            : member.descriptor().grpc(),
                    member.descriptor().peer(),
                    position == null ? "-" : Long.toString(position.revision()),
                    position == null ? "-" : Long.toString(position.logIndex()),
                    position == null ? "-" : position.digest(),
                    agreed(member),
                    member.status() == null ? Cell.of("-") : NodeStatusFormatter.level(member.status()));
        }
        return table;
    }

    /** Returns the role of each member, and the addresses at which clients reach it. */
    public static TextTable addresses(ClusterStatusReport report) {
        TextTable table = new TextTable("NODE", "ROLE", "GRPC", "HTTP");
        for (MemberStatusReport member : report.members()) {
            table.row(
                    member.id(),
                    role(member),
                    member.descriptor().grpc(),
                    Objects.requireNonNullElse(member.descriptor().http(), "-"));
        }
        return table;
    }

    /** Returns one line for each node that its supervisor has restarted or has stopped restarting. */
    public static List<String> restarts(ClusterStatusReport report) {
        List<String> lines = new ArrayList<>();
        List<MemberDescriptor> nodes = Stream.concat(
                        report.members().stream().map(MemberStatusReport::descriptor),
                        report.replicas().all().stream().map(ReplicaStatusReport::descriptor))
                .toList();
        for (MemberDescriptor node : nodes) {
            SupervisorState restarts = node.restarts();
            if (restarts != null && (restarts.count() > 0 || restarts.gaveUp())) {
                lines.add(node.id() + " was restarted " + restarts.count()
                        + (restarts.count() == 1 ? " time" : " times") + " by its supervisor"
                        + (restarts.gaveUp() ? ", which has given up" : "") + "; last exit code "
                        + restarts.lastExitCode() + '.');
            }
        }
        return lines;
    }

    private static Cell role(MemberStatusReport member) {
        return new Cell(
                member.role(), member.role().equals("leader") ? TerminalColorRole.STRONG : TerminalColorRole.PLAIN);
    }

    private static Cell health(MemberStatusReport member) {
        if (member.accessDenied()) {
            return new Cell("unknown", TerminalColorRole.ATTENTION);
        }
        return member.healthy() ? new Cell("yes", TerminalColorRole.GOOD) : new Cell("no", TerminalColorRole.BAD);
    }

    /** Returns the cell that shows the last log index at which the member passed the cluster's consistency check. */
    private static Cell agreed(MemberStatusReport member) {
        StatusResponse status = member.status();
        if (status == null) {
            return Cell.of("-");
        }
        if (status.hasDivergence()) {
            return new Cell("differs at " + status.getDivergence().getLogIndex(), TerminalColorRole.BAD);
        }
        String agreed = status.getAgreedIndex() == 0 ? "never" : Long.toString(status.getAgreedIndex());
        boolean wasSkipped = status.getNotComparedList().contains(member.id())
                && status.getComparedIndex()
                        > status.getAgreedIndex(); // a partitioned node reports an older comparison
        return wasSkipped
                ? new Cell(agreed + ", not at " + status.getComparedIndex(), TerminalColorRole.ATTENTION)
                : Cell.of(agreed);
    }

    /** Returns a one-line summary of the cluster's health. */
    public static String summary(ClusterStatusReport report, ColorMode style) {
        if (report.isHealthy()) {
            return style.paint(TerminalColorRole.GOOD, "Healthy") + ": the leader is "
                    + report.leader().orElseThrow()
                    + (report.members().size() == 1 ? ", the only voter." : ", all digests match.");
        }
        TerminalColorRole tone = report.comparison() == DigestComparison.DIFFER
                        || report.leader().isEmpty()
                ? TerminalColorRole.BAD
                : TerminalColorRole.ATTENTION;
        String leader = report.leader()
                .map(id -> "the leader is " + id + "; ")
                .orElse(report.members().stream().anyMatch(MemberStatusReport::accessDenied) ? "" : "no leader; ");
        return style.paint(tone, "Unhealthy") + ": " + leader + report.problem() + ".";
    }
}
