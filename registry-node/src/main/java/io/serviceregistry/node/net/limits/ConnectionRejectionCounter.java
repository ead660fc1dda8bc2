package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the connections and requests that a port has rejected. Unauthenticated clients can cause rejections at will, so each
 * limit is logged at most once per minute. Thread-safe.
 */
public final class ConnectionRejectionCounter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRejectionCounter.class);
    private static final long LOG_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

    private final String quotaName;
    private final Clock clock;
    private final Map<PortLimitKind, Long> counts = new EnumMap<>(PortLimitKind.class);
    private final Map<PortLimitKind, Long> quietUntilNanos = new EnumMap<>(PortLimitKind.class);

    ConnectionRejectionCounter(String quotaName, Clock clock) {
        this.quotaName = quotaName;
        this.clock = clock;
    }

    public synchronized long count(PortLimitKind limit) {
        return counts.getOrDefault(limit, 0L);
    }

    public synchronized void record(PortLimitKind limit, InetAddress from, String reason) {
        long count = counts.merge(limit, 1L, Long::sum);
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - quietUntilNanos.getOrDefault(limit, nowNanos) >= 0) {
            quietUntilNanos.put(limit, nowNanos + LOG_EVERY_NANOS);
            LOG.warn(
                    "Rejected connection or request from {} on the {} port: {} ({} so far for this limit)",
                    from.getHostAddress(),
                    quotaName,
                    reason,
                    count);
        }
    }
}
