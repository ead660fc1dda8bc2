package io.serviceregistry.node.replication.write;

import java.time.Duration;

/**
 * Token buckets for the commands and bytes that are written to the key-value store. Every write passes the leader's limiter, so the limit
 * is cluster-wide. Not thread-safe.
 */
final class KeyWriteRateLimiter {
    /** The burst of bytes, in seconds of their rate. Terraform writes its whole state at once, several times per run. */
    static final int BURST_SECONDS = 8;

    private static final double NANOS_PER_SECOND = 1e9;

    private final double commandsPerSecond;
    private final double bytesPerSecond;
    private double commands;
    private double bytes;

    /** The balance of bytes if only locks were charged. Locks wait for this one, but are charged to both, so the total rate holds. */
    private double lockBytes;

    private long refilledAtNanos;

    KeyWriteRateLimiter(WriteQueueLimits limits, long nowNanos) {
        this.commandsPerSecond = limits.keyWritesPerSecond();
        this.bytesPerSecond = (double) limits.keyBytesPerSecond();
        this.commands = commandsPerSecond;
        this.bytes = BURST_SECONDS * bytesPerSecond;
        this.lockBytes = bytes;
        this.refilledAtNanos = nowNanos;
    }

    /** Returns true if a write is within the limits. It may exceed the remaining bytes, which then delays later writes. */
    boolean tryAcquire(WriteCost.Kind kind, long size, long nowNanos) {
        refill(nowNanos);
        if (commands < 1 || bytesFor(kind) <= 0) {
            return false;
        }
        commands--;
        if (kind == WriteCost.Kind.LARGE_KEY_LOCK) {
            lockBytes -= (double) size;
        }
        if (kind.isLarge()) {
            bytes -= (double) size;
        }
        return true;
    }

    /** Returns true if the limits let a backlog pass within the given time. */
    boolean canDrain(WriteCost.Kind kind, int queuedCommands, long queuedBytes, Duration within, long nowNanos) {
        refill(nowNanos);
        double seconds = (double) within.toNanos() / NANOS_PER_SECOND;
        return queuedCommands < commands + seconds * commandsPerSecond
                && (queuedBytes == 0 || (double) queuedBytes < bytesFor(kind) + seconds * bytesPerSecond);
    }

    private double bytesFor(WriteCost.Kind kind) {
        if (!kind.isLarge()) {
            return Double.POSITIVE_INFINITY;
        }
        return kind == WriteCost.Kind.LARGE_KEY_LOCK ? lockBytes : bytes;
    }

    private void refill(long nowNanos) {
        long elapsedNanos = Math.max(0, nowNanos - refilledAtNanos);
        double seconds = (double) elapsedNanos / NANOS_PER_SECOND;
        refilledAtNanos += elapsedNanos;
        commands = Math.min(commandsPerSecond, commands + seconds * commandsPerSecond);
        lockBytes = Math.min(BURST_SECONDS * bytesPerSecond, lockBytes + seconds * bytesPerSecond);
        bytes = Math.min(BURST_SECONDS * bytesPerSecond, bytes + seconds * bytesPerSecond);
    }
}
