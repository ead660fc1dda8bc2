package io.serviceregistry.node.protocol.rest;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.api.error.RevisionInFutureException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.util.Optional;

/**
 * Controls when the client of a server-sent event stream reconnects.
 *
 * <p>A browser's {@code EventSource} (WHATWG HTML, 9.2) reconnects by itself after the last {@code retry} delay, but stops permanently on
 * any status other than 200. A temporary error must therefore not reach it as a status. It is recognized on reconnect, when it sends the
 * last event id and accepts event streams. All other clients get the status, so that programs and proxies can try another node.
 *
 * @param reconnecting true if the client is a reconnecting {@code EventSource}
 * @param jitter the client's position in the interval over which reconnects are spread, 0..1
 */
record SseReconnectPolicy(boolean reconnecting, double jitter) {
    /** The header that an {@code EventSource} sends automatically when it reconnects. */
    static final String LAST_EVENT_ID = "last-event-id";

    /** Minimum reconnect delay. An earlier attempt is useless, because a node takes seconds to restart. */
    static final int MIN_RETRY_MILLIS = 1_000;

    /** Minimum interval over which reconnects are spread, even if there are few clients. */
    static final int MIN_SPREAD_MILLIS = 1_000;

    /** Interval over which rejected clients reconnect. It is fixed, because the node does not count rejected clients. */
    static final int REJECTED_SPREAD_MILLIS = 4_000;

    static SseReconnectPolicy of(RequestHeaders headers, double jitter) {
        boolean reconnecting = headers.contains(LAST_EVENT_ID)
                && headers.get(HttpHeaderNames.ACCEPT, "").contains(MediaType.EVENT_STREAM.toString());
        return new SseReconnectPolicy(reconnecting, jitter);
    }

    /** Returns the {@code retry} line for this client, if all reconnects are spread over the given interval. */
    String retry(int spreadMillis) {
        return "retry: " + (MIN_RETRY_MILLIS + (int) (Math.max(spreadMillis, MIN_SPREAD_MILLIS) * jitter)) + '\n';
    }

    /** Returns the SSE lines that make the client reconnect after a rejected watch, or empty if it should get an error status. */
    Optional<String> afterRejection(Throwable cause, HttpStatus status) {
        if (!reconnecting) {
            return Optional.empty();
        }
        if (ApiErrors.cause(cause) instanceof RevisionInFutureException) {
            // The event id belongs to a log that no longer exists. An empty id clears it, which forces a full resync.
            return Optional.of("id:\n" + retry(REJECTED_SPREAD_MILLIS));
        }
        boolean retryable = status.equals(HttpStatus.SERVICE_UNAVAILABLE)
                || status.equals(HttpStatus.GATEWAY_TIMEOUT)
                || status.equals(HttpStatus.TOO_MANY_REQUESTS);
        return retryable ? Optional.of(retry(REJECTED_SPREAD_MILLIS)) : Optional.empty();
    }
}
