package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.cluster.ClusterReport.DigestComparison;
import io.serviceregistry.cli.cluster.DigestAtIndex;
import io.serviceregistry.cli.cluster.MemberReport;
import io.serviceregistry.cli.local.SupervisorState;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.TextTable.Cell;
import io.serviceregistry.cli.output.TextTone;
import io.serviceregistry.client.StateAgreement;
import java.util.ArrayList;
import java.util.List;

/** Formats the status of a cluster as human-readable text. */
public final class ClusterText {
    private ClusterText() {}

    /** Returns a table with one row per member. */
    public static TextTable table(ClusterReport report) {
        TextTable table = new TextTable(
                "NODE", "ROLE", "HEALTHY", "GRPC", "PEER", "REVISION", "LOG INDEX", "DIGEST", "AGREED AT", "LEVEL");
        for (MemberReport member : report.members()) {
            DigestAtIndex position = member.position();
            table.row(
                    member.id(),
                    new Cell(member.role(), member.role().equals("leader") ? TextTone.STRONG : TextTone.PLAIN),
                    health(member),
                    member.descriptor().grpc(),
                    member.descriptor().peer(),
                    position == null ? "-" : Long.toString(position.revision()),
                    position == null ? "-" : Long.toString(position.logIndex()),
                    position == null ? "-" : position.digest(),
                    agreed(member),
                    member.status() == null ? Cell.of("-") : NodeText.level(member.status()));
        }
        return table;
    }

    /** Returns one line for each node that its supervisor has restarted or has stopped restarting. */
    public static List<String> restarts(ClusterReport report) {
        List<String> lines = new ArrayList<>();
        for (MemberReport member : report.members()) {
            SupervisorState restarts = member.descriptor().restarts();
            if (restarts != null && (restarts.count() > 0 || restarts.gaveUp())) {
                lines.add(member.id() + " was restarted " + restarts.count()
                        + (restarts.count() == 1 ? " time" : " times") + " by its supervisor"
                        + (restarts.gaveUp() ? ", which has given up" : "") + "; last exit code "
                        + restarts.lastExitCode() + '.');
            }
        }
        return lines;
    }

    private static Cell health(MemberReport member) {
        if (member.accessDenied()) {
            return new Cell("unknown", TextTone.ATTENTION);
        }
        return member.healthy() ? new Cell("yes", TextTone.GOOD) : new Cell("no", TextTone.BAD);
    }

    /** Returns the cell that shows the last log index at which the member passed the cluster's consistency check. */
    private static Cell agreed(MemberReport member) {
        if (member.status() == null) {
            return Cell.of("-");
        }
        StateAgreement agreement = member.status().agreement();
        if (agreement.divergence() != null) {
            return new Cell("differs at " + agreement.divergence().logIndex(), TextTone.BAD);
        }
        String agreed = agreement.agreedIndex() == 0 ? "never" : Long.toString(agreement.agreedIndex());
        boolean wasSkipped = agreement.notCompared().contains(member.id())
                && agreement.comparedIndex()
                        > agreement.agreedIndex(); // a partitioned node reports an older comparison
        return wasSkipped
                ? new Cell(agreed + ", not at " + agreement.comparedIndex(), TextTone.ATTENTION)
                : Cell.of(agreed);
    }

    /** Returns a one-line summary of the cluster's health. */
    public static String summary(ClusterReport report, ColorMode style) {
        if (report.isHealthy()) {
            return style.paint(TextTone.GOOD, "Healthy") + ": the leader is "
                    + report.leader().orElseThrow() + ", all digests match.";
        }
        TextTone tone = report.comparison() == DigestComparison.DIFFER
                        || report.leader().isEmpty()
                ? TextTone.BAD
                : TextTone.ATTENTION;
        String leader = report.leader()
                .map(id -> "the leader is " + id + "; ")
                .orElse(report.members().stream().anyMatch(MemberReport::accessDenied) ? "" : "no leader; ");
        return style.paint(tone, "Unhealthy") + ": " + leader + report.problem() + ".";
    }
}
