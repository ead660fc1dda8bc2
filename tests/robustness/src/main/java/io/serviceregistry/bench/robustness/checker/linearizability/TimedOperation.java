package io.serviceregistry.bench.robustness.checker.linearizability;

/**
 * An operation with its invocation and completion times.
 *
 * @param returnNanos {@link #NEVER} if the operation is indeterminate: it may take effect at any time after its call, or never
 */
public record TimedOperation<O>(O operation, long callNanos, long returnNanos) {
    /** The return time of an operation that never completed. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Returns true if the operation is indeterminate, so that a linearization may omit it. */
    public boolean isOptional() {
        return returnNanos == NEVER;
    }
}
