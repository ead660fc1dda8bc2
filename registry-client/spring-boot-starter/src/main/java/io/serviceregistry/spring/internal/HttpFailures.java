package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.ConnectFailures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.http.HttpStatusCode;

/** Classifies the results of calls through the HTTP clients that Spring supports. */
final class HttpFailures {
    private static final int CONFIRM_TIMEOUT_MILLIS = 1_000;
    private static final Set<Integer> UNAVAILABLE = Set.of(502, 503, 504);

    private HttpFailures() {}

    static boolean isUnavailable(@Nullable HttpStatusCode status) {
        return status != null && UNAVAILABLE.contains(status.value());
    }

    /**
     * Returns true if a failed request did not reach the instance, or if it is a read that the HTTP client was already resending. That happens
     * to every read on a pooled connection to a crashed instance. May block for a second.
     */
    static boolean isRepeatable(String method, Throwable failure, ServiceInstance instance) {
        boolean readOnly = method.equals("GET") || method.equals("HEAD");
        return (readOnly ? ConnectFailures.isConnectFailure(failure) : ConnectFailures.wasNotSent(failure))
                && !acceptsConnections(instance);
    }

    /**
     * Checks the instance directly, because the exceptions do not reliably name the address. The connection that failed may be to the target
     * of a redirect, after the instance has processed the request.
     */
    private static boolean acceptsConnections(ServiceInstance instance) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(instance.getHost(), instance.getPort()), CONFIRM_TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
