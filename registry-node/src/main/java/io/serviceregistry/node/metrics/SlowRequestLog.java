package io.serviceregistry.node.metrics;

import io.serviceregistry.internal.output.LogRateLimiter;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.consumer.RequestCounts;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Logs one line for each slow request, up to the limit of {@link LogRateLimiter}. Thread-safe. */
public final class SlowRequestLog {
    /** The header of W3C Trace Context. The version ff and ids of zeros are invalid, and versions after 00 may append fields. */
    private static final Pattern TRACEPARENT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?=-|\\z)");

    private final long thresholdNanos;
    private final Consumer<String> log;
    private final LogRateLimiter limiter;
    private final AtomicLong omitted = new AtomicLong();

    public SlowRequestLog(Duration threshold, Consumer<String> log, Clock clock) {
        this.thresholdNanos = threshold.toNanos();
        this.log = log;
        this.limiter = new LogRateLimiter(clock::monotonicNanos);
    }

    boolean isSlow(long nanos) {
        return nanos >= thresholdNanos;
    }

    void log(RequestCounts.Key request, String outcome, long nanos, @Nullable String traceparent) {
        String line = "Slow request: " + request.protocol() + ' ' + request.operation() + " took "
                + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms, outcome=" + outcome + " caller="
                + MessageEscaper.quote(request.caller()) + " address=" + request.address();
        var trace = TRACEPARENT.matcher(traceparent == null ? "" : traceparent);
        if (trace.lookingAt()) {
            line += " traceparent=" + trace.group();
        }
        if (!limiter.admit(line)) {
            omitted.incrementAndGet();
            return;
        }
        long earlier = omitted.getAndSet(0);
        log.accept(earlier == 0 ? line : line + " (" + earlier + " earlier slow requests were not logged)");
    }
}
