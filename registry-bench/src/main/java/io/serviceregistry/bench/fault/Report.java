package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.Certificates;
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
public record Report(List<Violation> violations, List<String> skipped, Map<String, String> counts) {
    private static final int SHOWN = 20;

    public Report {
        violations = List.copyOf(violations);
        skipped = List.copyOf(skipped);
        counts = new LinkedHashMap<>(counts);
    }

    /** Returns true if the run found no violation. */
    public boolean isClean() {
        return violations.isEmpty();
    }

    /** Returns the given fault statistics, followed by those of the workload and the cluster. */
    static Map<String, String> withLoad(Map<String, String> faults, LoadedCluster cluster) {
        Map<String, String> counts = new LinkedHashMap<>(faults);
        counts.put("terms with a leader", Integer.toString(cluster.watch().termsLed()));
        cluster.cluster()
                .certificates()
                .map(Certificates::renewals)
                .ifPresent(renewals -> counts.put(
                        "certificate renewals, root CA rotations", renewals + ", " + renewals / Certificates.STEPS));
        counts.putAll(cluster.load().recorded().history().counts());
        counts.put(
                "leases renewed by the client library",
                Integer.toString(cluster.load().kept().size()));
        counts.put("  renewals", Long.toString(cluster.load().kept().renewals()));
        counts.put("leases renewed late", Integer.toString(cluster.load().late().size()));
        counts.put("  renewals", Long.toString(cluster.load().late().renewals()));
        counts.put(
                "  expiries: excused, early",
                cluster.load().late().lapsesOwed() + ", "
                        + cluster.load().late().violations().size());
        counts.put(
                "  expiries whose response was lost",
                Long.toString(cluster.load().late().lapsesUnheard()));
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
                .limit(SHOWN)
                .forEach(
                        violation -> text.append("VIOLATION ").append(violation).append('\n'));
        if (violations.size() > SHOWN) {
            text.append("... and ").append(violations.size() - SHOWN).append(" more\n");
        }
        text.append(isClean() ? "CLEAN: 0 violations" : "NOT CLEAN: " + violations.size() + " violations");
        if (!skipped.isEmpty()) {
            text.append(", ").append(skipped.size()).append(" SKIPPED");
        }
        return text.append('\n').toString();
    }
}
