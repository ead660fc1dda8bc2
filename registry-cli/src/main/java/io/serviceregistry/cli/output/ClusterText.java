package io.serviceregistry.cli.output;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.cluster.ClusterReport.Agreement;
import io.serviceregistry.cli.cluster.MemberReport;
import io.serviceregistry.cli.cluster.StatePosition;
import io.serviceregistry.cli.local.Restarts;
import io.serviceregistry.cli.output.Table.Cell;
import io.serviceregistry.client.StateAgreement;
import java.util.ArrayList;
import java.util.List;

/** Formats the status of a cluster as human-readable text. */
public final class ClusterText {
    private ClusterText() {}

    /** Returns a table with one row per member. */
    public static Table table(ClusterReport report) {
        Table table = new Table(
                "NODE", "ROLE", "HEALTHY", "GRPC", "PEER", "REVISION", "LOG INDEX", "DIGEST", "AGREED AT", "LEVEL");
        for (MemberReport member : report.members()) {
            StatePosition position = member.position();
            table.row(
                    Cell.of(member.id()),
                    new Cell(member.role(), member.role().equals("leader") ? Tone.STRONG : Tone.PLAIN),
                    health(member),
                    Cell.of(member.seat().grpc()),
                    Cell.of(member.seat().peer()),
                    Cell.of(position == null ? "-" : Long.toString(position.revision())),
                    Cell.of(position == null ? "-" : Long.toString(position.logIndex())),
                    Cell.of(position == null ? "-" : position.digest()),
                    agreed(member),
                    member.status() == null ? Cell.of("-") : NodeText.level(member.status()));
        }
        return table;
    }

    /** Returns one line for each node that its supervisor has restarted or has stopped restarting. */
    public static List<String> restarts(ClusterReport report) {
        List<String> lines = new ArrayList<>();
        for (MemberReport member : report.members()) {
            Restarts restarts = member.seat().restarts();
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
        if (member.refuses()) {
            return new Cell("unknown", Tone.ATTENTION);
        }
        return member.healthy() ? new Cell("yes", Tone.GOOD) : new Cell("no", Tone.BAD);
    }

    /** Returns the cell that shows the last log index at which the member passed the cluster's consistency check. */
    private static Cell agreed(MemberReport member) {
        if (member.status() == null) {
            return Cell.of("-");
        }
        StateAgreement agreement = member.status().agreement();
        if (agreement.divergence() != null) {
            return new Cell("differs at " + agreement.divergence().logIndex(), Tone.BAD);
        }
        String agreed = agreement.agreedIndex() == 0 ? "never" : Long.toString(agreement.agreedIndex());
        boolean wasLeftOut = agreement.notCompared().contains(member.id())
                && agreement.comparedIndex()
                        > agreement.agreedIndex(); // a partitioned node reports an older comparison
        return wasLeftOut
                ? new Cell(agreed + ", not at " + agreement.comparedIndex(), Tone.ATTENTION)
                : Cell.of(agreed);
    }

    /** Returns a one-line summary of the cluster's health. */
    public static String verdict(ClusterReport report, Style style) {
        if (report.isAllWell()) {
            return style.paint(Tone.GOOD, "Healthy") + ": the leader is "
                    + report.leader().orElseThrow() + ", all digests match.";
        }
        Tone tone = report.agreement() == Agreement.DIFFER || report.leader().isEmpty() ? Tone.BAD : Tone.ATTENTION;
        String leader = report.leader()
                .map(id -> "the leader is " + id + "; ")
                .orElse(report.members().stream().anyMatch(MemberReport::refuses) ? "" : "no leader; ");
        return style.paint(tone, "Unhealthy") + ": " + leader + report.complaint() + ".";
    }
}
