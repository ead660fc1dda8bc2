package io.serviceregistry.node.replication.write;

/**
 * Limits the commands and bytes per second that are written to the key-value store, with a burst of one second's worth. Every write
 * passes the leader's limiter, so the limit is cluster-wide. Thread-safe.
 */
final class KeyWriteRateLimiter {
    private static final double NANOS_PER_SECOND = 1e9;

    private final WriteQueueLimits limits;
    private double commands;
    private double bytes;
    private long refilledAtNanos;

    KeyWriteRateLimiter(WriteQueueLimits limits, long nowNanos) {
        this.limits = limits;
        this.commands = limits.keyWritesPerSecond();
        this.bytes = (double) limits.keyBytesPerSecond();
        this.refilledAtNanos = nowNanos;
    }

    /** Returns true if a write is within the limits. A write may exceed the remaining bytes, which then delays later writes. */
    synchronized boolean tryAcquire(int size, long nowNanos) {
        double seconds = (double) Math.max(0, nowNanos - refilledAtNanos) / NANOS_PER_SECOND;
        refilledAtNanos += Math.max(0, nowNanos - refilledAtNanos);
        double bytesPerSecond = (double) limits.keyBytesPerSecond();
        commands = Math.min(limits.keyWritesPerSecond(), commands + seconds * limits.keyWritesPerSecond());
        bytes = Math.min(bytesPerSecond, bytes + seconds * bytesPerSecond);
        if (commands < 1 || bytes <= 0) {
            return false;
        }
        commands--;
        bytes -= size;
        return true;
    }
}
