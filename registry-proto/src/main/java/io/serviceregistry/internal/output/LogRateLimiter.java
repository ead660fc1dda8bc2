package io.serviceregistry.internal.output;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits the log lines that callers can trigger to ten per minute, and each distinct text to once per hour. Thread-safe. */
public final class LogRateLimiter {
    public static final int MAX_LINES_PER_MINUTE = 10;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long REPEAT_AFTER_NANOS = Duration.ofHours(1).toNanos();

    private final LongSupplier monotonicNanos;
    private final Map<String, Long> loggedAtNanos = new HashMap<>();
    private long minuteStartNanos;
    private int linesThisMinute;

    public LogRateLimiter(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.minuteStartNanos = monotonicNanos.getAsLong();
    }

    /** Returns true if the text is to be logged now. */
    public synchronized boolean admit(String text) {
        long nowNanos = monotonicNanos.getAsLong();
        if (nowNanos - minuteStartNanos >= MINUTE_NANOS) {
            minuteStartNanos = nowNanos;
            linesThisMinute = 0;
            loggedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= REPEAT_AFTER_NANOS);
        }
        if (linesThisMinute == MAX_LINES_PER_MINUTE || loggedAtNanos.putIfAbsent(text, nowNanos) != null) {
            return false;
        }
        linesThisMinute++;
        return true;
    }
}
