package io.serviceregistry.cli.chaos;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of a chaos workload and collects violated guarantees. Thread-safe. */
final class ChaosRecorder {
    final LongAdder writes = new LongAdder();
    final LongAdder reads = new LongAdder();
    final LongAdder failedWrites = new LongAdder();
    final LongAdder failedReads = new LongAdder();
    private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();

    /** Records a violation. The text gives the name of the guarantee and how it was violated. */
    void addViolation(String description) {
        violations.add(description);
    }

    /** Returns the counts of the workload, in display order. The JSON keys are derived from their names. */
    Map<String, Long> counts(long leases, long renewals) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("writes acknowledged", writes.sum());
        counts.put("writes that failed", failedWrites.sum());
        counts.put("linearizable reads answered", reads.sum());
        counts.put("reads that failed", failedReads.sum());
        counts.put("leases kept", leases);
        counts.put("renewals", renewals);
        return counts;
    }

    List<String> violations() {
        return List.copyOf(violations);
    }
}
