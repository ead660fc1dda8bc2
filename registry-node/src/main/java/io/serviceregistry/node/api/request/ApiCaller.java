package io.serviceregistry.node.api.request;

import io.serviceregistry.node.auth.RequestCredentials;
import java.time.Duration;

/**
 * The address, timeout and credentials of an API request. Created by the protocol server, and the first argument of every API operation.
 *
 * @param address the client's address, as seen directly or as reported by a trusted proxy; empty if unknown
 * @param timeout the request timeout
 */
public record ApiCaller(String address, Duration timeout, RequestCredentials credentials) {
    /** The node itself, for writes that no client requested. Has all permissions. */
    public static final ApiCaller INTERNAL = new ApiCaller("", Duration.ofSeconds(10), RequestCredentials.INTERNAL);

    /** Returns the smaller of the request timeout and {@code bound}. */
    public Duration timeoutAtMost(Duration bound) {
        return timeout.compareTo(bound) < 0 ? timeout : bound;
    }
}
