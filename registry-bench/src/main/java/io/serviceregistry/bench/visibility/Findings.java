package io.serviceregistry.bench.visibility;

import io.serviceregistry.bench.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the guarantee violations and failed calls of a visibility benchmark. A failed call is not a violation, but its samples are
 * missing from the results. Thread-safe.
 */
final class Findings {
    /** Maximum number of violations to store; further ones would add no information. */
    private static final int MAX_VIOLATIONS = 1_000;

    private final List<Violation> violations = new ArrayList<>(); // Guarded by this, as is failures.
    private final Map<String, Long> failures = new TreeMap<>();

    /** Records the violation of a consistency guarantee. */
    synchronized void violated(String promise, String what) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new Violation(promise, what));
        }
    }

    /** Records a failed call, or a change whose outcome cannot be determined. */
    synchronized void failed(String reason) {
        failures.merge(reason, 1L, Long::sum);
    }

    synchronized List<Violation> violations() {
        return List.copyOf(violations);
    }

    /** Returns the number of failures by reason. */
    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }
}
