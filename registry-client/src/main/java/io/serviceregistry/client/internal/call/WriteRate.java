package io.serviceregistry.client.internal.call;

import java.util.concurrent.TimeUnit;

/** Detects whether a client writes often enough to justify a connection of its own to the leader. Thread-safe. */
final class WriteRate {
    static final int HEAVY_WRITES_PER_SECOND = 10;

    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HEAVY_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long windowStartNanos;
    private int writes;
    private long heavyUntilNanos;

    WriteRate(long nowNanos) {
        windowStartNanos = nowNanos;
        heavyUntilNanos = nowNanos;
    }

    /** Counts a write, and returns true if the client has recently written heavily. */
    synchronized boolean recordWrite(long nowNanos) {
        if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            writes = 0;
        }
        if (++writes > HEAVY_WRITES_PER_SECOND) {
            heavyUntilNanos = nowNanos + HEAVY_PERIOD_NANOS;
        }
        return nowNanos - heavyUntilNanos < 0;
    }
}
