package io.serviceregistry.client;

import java.util.Map;

/** Creates the exception for a thread that is interrupted while it waits for a response. An interrupted write is indeterminate. */
final class InterruptedCalls {

    private InterruptedCalls() {}

    static RegistryException toException(boolean write, InterruptedException cause) {
        Outcome outcome = write ? Outcome.INDETERMINATE : Outcome.NOT_APPLIED;
        ErrorDetails details = new ErrorDetails(ErrorReason.CANCELLED, outcome, !write, Map.of());
        String message = "interrupted while waiting for a response";
        return write
                ? new IndeterminateException(message, details, cause)
                : new UnavailableException(message, details, cause);
    }
}
