package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.ClusterCertificates;
import io.serviceregistry.bench.cluster.Violation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a robustness test run.
 *
 * @param violations the violated guarantees; empty if the run is clean
 * @param skipped the requested faults and checks that were not carried out, each with the reason
 * @param counts human-readable statistics, in display order
 */
public record RobustnessReport(List<Violation> violations, List<String> skipped, Map<String, String> counts) {
    private static final int MAX_PRINTED = 20;

    public RobustnessReport {
        violations = List.copyOf(violations);
        skipped = List.copyOf(skipped);
        counts = new LinkedHashMap<>(counts);
    }

    /** Returns true if the run found no violation. */
    public boolean isClean() {
        return violations.isEmpty();
    }

    /** Returns the given fault statistics, followed by those of the workload and the cluster. */
    public static Map<String, String> withWorkloadCounts(Map<String, String> faults, ClusterUnderLoad cluster) {
        Map<String, String> counts = new LinkedHashMap<>(faults);
        counts.put("terms with a leader", Integer.toString(cluster.poller().termsWithLeader()));
        cluster.cluster()
                .certificates()
                .map(ClusterCertificates::renewals)
                .ifPresent(renewals -> counts.put(
                        "certificate renewals, root CA rotations",
                        renewals + ", " + renewals / ClusterCertificates.ROTATION_STEPS));
        counts.putAll(cluster.workload().recorded().history().counts());
        counts.put(
                "leases renewed by the client library",
                Integer.toString(cluster.workload().autoRenewed().size()));
        counts.put("  renewals", Long.toString(cluster.workload().autoRenewed().renewals()));
        counts.put(
                "leases renewed late",
                Integer.toString(cluster.workload().lateRenewed().size()));
        counts.put("  renewals", Long.toString(cluster.workload().lateRenewed().renewals()));
        counts.put(
                "  expiries: excused, early",
                cluster.workload().lateRenewed().excusedExpiries() + ", "
                        + cluster.workload().lateRenewed().violations().size());
        counts.put(
                "  expiries whose response was lost",
                Long.toString(cluster.workload().lateRenewed().unreportedExpiries()));
        counts.put("digests compared", Long.toString(cluster.digests().compared()));
        return counts;
    }

    /** Formats the report for the terminal, ending with the verdict. */
    public String text() {
        StringBuilder text = new StringBuilder();
        int width = counts.keySet().stream().mapToInt(String::length).max().orElse(0);
        counts.forEach(
                (name, value) -> text.append("  %-".concat(width + "s  %s%n").formatted(name, value)));
        skipped.forEach(what -> text.append("SKIPPED: ").append(what).append('\n'));
        violations.stream()
                .limit(MAX_PRINTED)
                .forEach(
                        violation -> text.append("VIOLATION ").append(violation).append('\n'));
        if (violations.size() > MAX_PRINTED) {
            text.append("... and ").append(violations.size() - MAX_PRINTED).append(" more\n");
        }
        text.append(isClean() ? "CLEAN: 0 violations" : "NOT CLEAN: " + violations.size() + " violations");
        if (!skipped.isEmpty()) {
            text.append(", ").append(skipped.size()).append(" SKIPPED");
        }
        return text.append('\n').toString();
    }
}
