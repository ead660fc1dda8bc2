package io.serviceregistry.node.api.request;

import io.serviceregistry.internal.ConsumerHeader;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.net.limits.ReconnectSignal;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The address, timeout and credentials of an API request. Created by the protocol server, and the first argument of every API operation.
 *
 * @param address the client's address, as seen directly or as reported by a trusted proxy; empty if unknown
 * @param timeout the request timeout
 * @param protocol the protocol under which the caller is listed as a consumer of the services that it reads
 * @param reportedService the service that the client says it belongs to, or empty
 * @param reconnect ends the waits of the request if the node sends its client away
 * @param ended tells whether the request has ended, as it does when the client disconnects or times out
 */
public record ApiCaller(
        String address,
        Duration timeout,
        RequestCredentials credentials,
        ConsumerProtocol protocol,
        String reportedService,
        ReconnectSignal reconnect,
        BooleanSupplier ended) {
    /** The node itself, for writes that no client requested. Has all permissions. */
    public static final ApiCaller INTERNAL = new ApiCaller("", Duration.ofSeconds(10), RequestCredentials.INTERNAL);

    /** Creates a caller that is not listed as a consumer. */
    public ApiCaller(String address, Duration timeout, RequestCredentials credentials) {
        this(address, timeout, credentials, ConsumerProtocol.NONE);
    }

    /** Creates a caller that reports no service. */
    public ApiCaller(String address, Duration timeout, RequestCredentials credentials, ConsumerProtocol protocol) {
        this(address, timeout, credentials, protocol, "", ReconnectSignal.NEVER, () -> false);
    }

    /** Returns this caller with the service that it has reported. Ignores a value that is not a service name. */
    public ApiCaller reporting(@Nullable String service) {
        return service == null
                ? this
                : new ApiCaller(
                        address,
                        timeout,
                        credentials,
                        protocol,
                        ConsumerHeader.serviceOrEmpty(service),
                        reconnect,
                        ended);
    }

    public ApiCaller withTimeout(Duration other) {
        return new ApiCaller(address, other, credentials, protocol, reportedService, reconnect, ended);
    }

    /** Returns this caller with the signals of its connection. */
    public ApiCaller withSignals(ReconnectSignal newReconnect, BooleanSupplier newEnded) {
        return new ApiCaller(address, timeout, credentials, protocol, reportedService, newReconnect, newEnded);
    }

    /** Returns the smaller of the request timeout and {@code bound}. */
    public Duration timeoutAtMost(Duration bound) {
        return timeout.compareTo(bound) < 0 ? timeout : bound;
    }
}
