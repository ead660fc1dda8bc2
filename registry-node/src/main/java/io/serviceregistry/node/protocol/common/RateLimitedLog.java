package io.serviceregistry.node.protocol.common;

import io.serviceregistry.internal.output.LogRateLimiter;
import io.serviceregistry.node.time.Clock;
import java.util.function.Consumer;

/** Rate-limits warnings that clients can trigger: logs at most ten per minute, and each distinct text once per hour. Thread-safe. */
public final class RateLimitedLog {
    private final Consumer<String> log;
    private final LogRateLimiter limiter;

    public RateLimitedLog(Consumer<String> log, Clock clock) {
        this.log = log;
        this.limiter = new LogRateLimiter(clock::monotonicNanos);
    }

    public void warn(String text) {
        if (limiter.admit(text)) {
            log.accept(text);
        }
    }
}
