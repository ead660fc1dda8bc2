package io.serviceregistry.node.api.request;

import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import java.time.Duration;

/**
 * The address, timeout and credentials of an API request. Created by the protocol server, and the first argument of every API operation.
 *
 * @param address the client's address, as seen directly or as reported by a trusted proxy; empty if unknown
 * @param timeout the request timeout
 * @param protocol the protocol under which the caller is listed as a consumer of the services that it reads
 */
public record ApiCaller(String address, Duration timeout, RequestCredentials credentials, ConsumerProtocol protocol) {
    /** The node itself, for writes that no client requested. Has all permissions. */
    public static final ApiCaller INTERNAL = new ApiCaller("", Duration.ofSeconds(10), RequestCredentials.INTERNAL);

    /** Creates a caller that is not listed as a consumer. */
    public ApiCaller(String address, Duration timeout, RequestCredentials credentials) {
        this(address, timeout, credentials, ConsumerProtocol.NONE);
    }

    public ApiCaller withTimeout(Duration other) {
        return new ApiCaller(address, other, credentials, protocol);
    }

    /** Returns the smaller of the request timeout and {@code bound}. */
    public Duration timeoutAtMost(Duration bound) {
        return timeout.compareTo(bound) < 0 ? timeout : bound;
    }
}
