package io.serviceregistry.cli.chaos;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of a chaos workload and collects violated guarantees. Thread-safe. */
final class ChaosRecorder {
    private final LongAdder writes = new LongAdder();
    private final LongAdder reads = new LongAdder();
    private final LongAdder failedWrites = new LongAdder();
    private final LongAdder failedReads = new LongAdder();
    private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();

    void onWrite() {
        writes.increment();
    }

    void onRead() {
        reads.increment();
    }

    void onWriteFailure() {
        failedWrites.increment();
    }

    void onReadFailure() {
        failedReads.increment();
    }

    /** Records a violation. The text gives the name of the guarantee and how it was violated. */
    void addViolation(String description) {
        violations.add(description);
    }

    long writes() {
        return writes.sum();
    }

    long reads() {
        return reads.sum();
    }

    long failedWrites() {
        return failedWrites.sum();
    }

    long failedReads() {
        return failedReads.sum();
    }

    List<String> violations() {
        return List.copyOf(violations);
    }
}
