package io.serviceregistry.cli.chaos;

import io.serviceregistry.client.InstanceKey;
import java.util.OptionalLong;

/**
 * Checks that reads are linearizable for one instance, which a single writer re-registers with increasing sequence numbers. Thread-safe.
 *
 * <p>The stored number never decreases, because a registration is rejected once a newer one has been applied. A linearizable read must
 * therefore return a number that was sent before the read completed, and that is at least the highest number acknowledged before the read
 * started.
 */
final class LinearizableReadChecker {
    private final InstanceKey key;
    private final ChaosRecorder recorder;
    private volatile long attempted;
    private volatile long acknowledged;

    LinearizableReadChecker(InstanceKey key, ChaosRecorder recorder) {
        this.key = key;
        this.recorder = recorder;
    }

    InstanceKey key() {
        return key;
    }

    /** Returns the sequence number for the writer's next registration. */
    long nextNumber() {
        long number = attempted + 1;
        attempted = number;
        return number;
    }

    /** Records that a registration was acknowledged, or was later found to be applied. */
    void acknowledge(long number) {
        acknowledged = number;
    }

    /** Returns the highest acknowledged sequence number, or 0 if there is none. */
    long acknowledged() {
        return acknowledged;
    }

    /**
     * Checks the result of a linearizable read, and records any violation.
     *
     * @param acknowledgedBefore the value of {@link #acknowledged} when the read started
     * @param found the sequence number that the read returned, or empty if the instance did not exist
     */
    void checkRead(String node, long acknowledgedBefore, OptionalLong found) {
        long number = found.orElse(0);
        if (number < acknowledgedBefore) {
            recorder.addViolation("Linearizable: " + node + " shows "
                    + (found.isPresent() ? "registration " + number : "nothing") + " of " + key.instanceId()
                    + ", after registration " + acknowledgedBefore + " was acknowledged");
        } else if (number > attempted) {
            recorder.addViolation("Linearizable: " + node + " shows registration " + number + " of " + key.instanceId()
                    + ", but the last one sent is " + attempted);
        }
    }
}
