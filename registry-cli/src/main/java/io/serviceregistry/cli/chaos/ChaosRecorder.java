package io.serviceregistry.cli.chaos;

import java.util.List;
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

    List<String> violations() {
        return List.copyOf(violations);
    }
}
