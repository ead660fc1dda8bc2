package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.time.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the requests per second of each caller, with a burst of one second's worth. Each kind of request has its own limit, so that reads
 * and writes cannot starve a caller's lease renewals. Thread-safe and non-blocking.
 *
 * <p>Implements the generic cell rate algorithm (GCRA) of ITU-T I.371: a caller's bucket is a single timestamp, at which it is full again.
 */
public final class CallerRateLimiter {
    /**
     * Maximum number of callers tracked per kind of request. Further callers are not limited until idle ones are evicted, because a shared
     * bucket would let a flood of callers lock out new ones.
     */
    static final int MAX_BUCKETS = 100_000;

    /** Maximum number of JWT signature verifications per second and client address: a tenth of a CPU core with ES256. */
    static final int SIGNATURES_PER_SECOND = 100;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** A kind of request with its own rate limit. */
    public enum Kind {
        READS,
        WRITES,
        RENEWALS,
        WATCHES,
        SIGNATURES
    }

    private final RateLimitConfig config;
    private final Clock clock;
    private final Map<Kind, Map<String, AtomicLong>> refilledAtNanos = new EnumMap<>(Kind.class);

    CallerRateLimiter(RateLimitConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
        for (Kind kind : Kind.values()) {
            refilledAtNanos.put(kind, new ConcurrentHashMap<>());
        }
    }

    /** Counts a request against the caller's rate limit, or throws {@link RateLimitExceededException} without counting it. */
    public void acquire(Kind kind, String caller) {
        int limit = limit(kind);
        Map<String, AtomicLong> buckets = Objects.requireNonNull(refilledAtNanos.get(kind));
        if (limit == 0 || (buckets.size() >= MAX_BUCKETS && !buckets.containsKey(caller))) {
            return;
        }
        AtomicLong bucket = buckets.computeIfAbsent(caller, first -> new AtomicLong(clock.monotonicNanos()));
        while (true) {
            long refilledAt = bucket.get();
            // Read after the bucket, so that a pause of this thread does not cause a false rejection.
            long nowNanos = clock.monotonicNanos();
            long debt = Math.max(0, refilledAt - nowNanos) + SECOND_NANOS / limit;
            if (debt > SECOND_NANOS) {
                throw new RateLimitExceededException(caller, kind, limit);
            }
            if (bucket.compareAndSet(refilledAt, nowNanos + debt)) {
                return;
            }
        }
    }

    /** Evicts the callers whose buckets are full again. */
    void sweep() {
        long nowNanos = clock.monotonicNanos();
        refilledAtNanos
                .values()
                .forEach(buckets -> buckets.values().removeIf(refilledAt -> refilledAt.get() - nowNanos < 0));
    }

    private int limit(Kind kind) {
        return switch (kind) {
            case READS -> config.reads();
            case WRITES -> config.writes();
            case RENEWALS -> config.renewals();
            case WATCHES -> config.watches();
            case SIGNATURES -> SIGNATURES_PER_SECOND;
        };
    }
}
