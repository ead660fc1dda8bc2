package io.serviceregistry.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the exception for a timed-out wait on a registration or watch, which keeps retrying in the background. */
final class AwaitTimeouts {

    private AwaitTimeouts() {}

    /** Returns a timeout exception whose reason and cause are those of the last failed attempt, if there was one. */
    static UnavailableException toException(String what, @Nullable RegistryException failure) {
        ErrorReason reason = failure == null ? ErrorReason.UNREACHABLE : failure.reason();
        return new UnavailableException(
                what + ": " + (failure == null ? "no response yet" : failure.getMessage()),
                new ErrorDetails(reason, Outcome.NOT_APPLIED, true, Map.of()),
                failure);
    }
}
