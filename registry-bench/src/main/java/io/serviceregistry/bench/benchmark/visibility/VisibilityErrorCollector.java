package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the guarantee violations and failed calls of a visibility benchmark. A failed call is not a violation, but its samples are
 * missing from the results. Thread-safe.
 */
final class VisibilityErrorCollector {
    /** Maximum number of violations to store; further ones would add no information. */
    private static final int MAX_VIOLATIONS = 1_000;

    private final List<GuaranteeViolation> violations = new ArrayList<>(); // Guarded by this, as is failures.
    private final Map<String, Long> failures = new TreeMap<>();

    synchronized void addViolation(String guarantee, String description) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new GuaranteeViolation(guarantee, description));
        }
    }

    /** Records a failed call, or a change whose outcome cannot be determined. */
    synchronized void addFailure(String reason) {
        failures.merge(reason, 1L, Long::sum);
    }

    /** Records the failure of a call, if it fails. */
    CompletableFuture<?> track(CompletableFuture<?> call) {
        return call.whenComplete((response, failure) -> {
            if (failure != null) {
                addFailure(GrpcErrorDetailsReader.reason(failure));
            }
        });
    }

    synchronized List<GuaranteeViolation> violations() {
        return List.copyOf(violations);
    }

    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }
}
