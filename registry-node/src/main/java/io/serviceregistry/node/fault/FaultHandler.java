package io.serviceregistry.node.fault;

import java.nio.channels.ClosedByInterruptException;
import org.jspecify.annotations.Nullable;

/** Handles fatal errors by stopping the node: a stopped node can be repaired, but a faulty one spreads wrong data. Thread-safe. */
public interface FaultHandler {
    /**
     * Stops the node, which does not resume normal operation. Only the first fatal error is reported.
     *
     * @param kind the category of the error, which determines the exit code
     * @param message one sentence for the operator
     * @param cause the exception, or null if there is none
     */
    void onFault(FaultKind kind, String message, @Nullable Throwable cause);

    /**
     * Reports a disk failure as a fatal error, unless an interrupt closed the file. Threads are interrupted when the node stops, so in that
     * case this method only restores the interrupt status.
     */
    default void onDiskFailure(String message, Exception cause) {
        if (Causes.of(cause).anyMatch(ClosedByInterruptException.class::isInstance)) {
            Thread.currentThread().interrupt();
        } else {
            onFault(FaultKind.DISK_FAILED, message, cause);
        }
    }
}
