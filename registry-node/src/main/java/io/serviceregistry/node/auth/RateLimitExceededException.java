package io.serviceregistry.node.auth;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.Locale;

/** Thrown if a caller exceeds its rate limit. The request had no effect. */
public final class RateLimitExceededException extends ApiException {

    RateLimitExceededException(String caller, CallerRateLimiter.Kind kind, int limit) {
        super(
                ErrorCode.OVERLOADED,
                caller + " exceeded the rate limit of " + limit + ' '
                        + kind.name().toLowerCase(Locale.ROOT) + " per second on this node",
                limit);
    }
}
