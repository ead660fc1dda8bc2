package io.serviceregistry.node.auth;

import java.util.Locale;

/** Thrown if a caller exceeds its rate limit. The request had no effect. */
public final class RateLimitExceededException extends RuntimeException {
    private final int limit;

    RateLimitExceededException(String caller, CallerRateLimiter.Kind kind, int limit) {
        super(
                caller + " exceeded the rate limit of " + limit + ' '
                        + kind.name().toLowerCase(Locale.ROOT) + " per second on this node",
                null,
                false,
                false);
        this.limit = limit;
    }

    /** Returns the rate limit in requests per second. */
    public int limit() {
        return limit;
    }
}
