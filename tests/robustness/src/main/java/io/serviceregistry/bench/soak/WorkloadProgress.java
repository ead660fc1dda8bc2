package io.serviceregistry.bench.soak;

import java.time.Duration;
import java.util.Optional;

/** Counts the steps of one workload, and tracks its longest period without a successful step. Thread-safe. */
final class WorkloadProgress {
    /** Enough for a fault, the restart of a node on a busy machine, and a client's reconnection backoff. */
    private static final Duration MAX_STALL = Duration.ofMinutes(2);

    private long succeeded;
    private long failed;
    private long lastSuccessNanos;
    private long longestStallNanos;
    private String lastError = "none";

    WorkloadProgress(long startNanos) {
        lastSuccessNanos = startNanos;
    }

    synchronized void onSuccess(long nowNanos) {
        succeeded++;
        longestStallNanos = longestStall(nowNanos).toNanos();
        lastSuccessNanos = nowNanos;
    }

    synchronized void onFailure(String error) {
        failed++;
        lastError = error;
    }

    synchronized long succeeded() {
        return succeeded;
    }

    synchronized long failed() {
        return failed;
    }

    synchronized Duration longestStall(long nowNanos) {
        return Duration.ofNanos(Math.max(longestStallNanos, nowNanos - lastSuccessNanos));
    }

    /** Describes the lack of progress if the workload has ever stalled, or unless most of its steps have succeeded. */
    synchronized Optional<String> findProblem(long nowNanos) {
        Duration stall = longestStall(nowNanos);
        if (succeeded > failed && stall.compareTo(MAX_STALL) <= 0) {
            return Optional.empty();
        }
        return Optional.of("%s steps succeeded and %s failed, with no success for %s s; last error: %s"
                .formatted(succeeded, failed, stall.toSeconds(), lastError));
    }
}
