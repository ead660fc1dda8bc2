package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Rate-limits warnings that clients can trigger: logs at most ten per minute, and each distinct text once per hour. Thread-safe. */
public final class RateLimitedLog {
    static final int MAX_LINES_PER_MINUTE = 10;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long REPEAT_AFTER_NANOS = Duration.ofHours(1).toNanos();

    private final Consumer<String> log;
    private final Clock clock;
    private final Map<String, Long> loggedAtNanos = new HashMap<>();
    private long minuteStartNanos;
    private int linesThisMinute;

    public RateLimitedLog(Consumer<String> log, Clock clock) {
        this.log = log;
        this.clock = clock;
        this.minuteStartNanos = clock.monotonicNanos();
    }

    public void warn(String text) {
        if (admit(text)) {
            log.accept(text);
        }
    }

    private synchronized boolean admit(String text) {
        long nowNanos = clock.monotonicNanos();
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
