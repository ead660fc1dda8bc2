package io.serviceregistry.checks;

import org.jspecify.annotations.Nullable;

/**
 * How an HTTP request has ended, for a caller that must tell failures apart. The output of a {@link ProbeResult} is only for display.
 *
 * @param status the status code, or 0 if no response has arrived
 * @param error the failure of the connection, if any. It is a {@code ClosedChannelException} if the target has closed it without a response
 */
public record HttpOutcome(int status, @Nullable Throwable error) {
    /** The outcome of a timeout, of an unknown host, and of a response in another protocol. */
    public static final HttpOutcome NO_RESPONSE = new HttpOutcome(0, null);
}
