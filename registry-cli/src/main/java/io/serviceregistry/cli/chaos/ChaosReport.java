package io.serviceregistry.cli.chaos;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a chaos run.
 *
 * @param counts the numbers of faults and requests, in display order
 * @param skipped the requested kinds of fault that could not be injected, and the checks that could not run, each with the reason
 * @param violations the violated guarantees, each with its name from docs/concepts/guarantees.md; empty if the run is clean
 */
public record ChaosReport(Map<String, Long> counts, List<String> skipped, List<String> violations) {
    public ChaosReport {
        counts = new LinkedHashMap<>(counts);
        skipped = List.copyOf(skipped);
        violations = List.copyOf(violations);
    }

    public boolean isClean() {
        return violations.isEmpty();
    }
}
