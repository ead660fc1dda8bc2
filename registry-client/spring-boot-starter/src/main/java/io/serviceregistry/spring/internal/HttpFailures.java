package io.serviceregistry.spring.internal;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.balance.ConnectFailures;
import io.serviceregistry.client.balance.EndpointProbe;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.http.HttpStatusCode;

/** Classifies the results of calls through the HTTP clients that Spring supports. */
final class HttpFailures {
    private static final Set<Integer> UNAVAILABLE = Set.of(502, 503, 504);

    private HttpFailures() {}

    static boolean isUnavailable(@Nullable HttpStatusCode status) {
        return status != null && UNAVAILABLE.contains(status.value());
    }

    /**
     * Returns true if a failed request did not reach the instance, or if it is a read that the HTTP client was already resending. That happens
     * to every read on a pooled connection to a crashed instance. May block for two seconds.
     */
    static boolean isRepeatable(String method, Throwable failure, ServiceInstance instance) {
        boolean readOnly = method.equals("GET") || method.equals("HEAD");
        return (readOnly ? ConnectFailures.isConnectFailure(failure) : ConnectFailures.wasNotSent(failure))
                && !EndpointProbe.acceptsConnections(
                        Endpoint.of(instance.getUri().toString()));
    }
}
