package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a call to the registry fails. Subclasses identify errors that a caller can handle; this class itself is thrown for all others,
 * such as error codes that are newer than this library.
 *
 * <p>{@link #outcome()} reports whether the call may have taken effect, and {@link #isRetrySafe()} whether it is safe to retry. The library
 * has already made all the retries that it safely can.
 */
public class RegistryException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorDetails details;

    /** Creates the exception. Public so that test doubles can throw it. */
    public RegistryException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, cause);
        this.details = details;
    }

    /** Returns the stable error code. */
    public ErrorReason reason() {
        return details.reason();
    }

    /** Returns whether the failed call may have taken effect. */
    public Outcome outcome() {
        return details.outcome();
    }

    /**
     * Returns true if a retry may succeed and cannot apply the request twice. Returns false if a retry would be rejected again, or if the
     * call may have been applied; in that case read the current state before repeating it.
     */
    public boolean isRetrySafe() {
        return details.retrySafe();
    }

    /** Returns all machine-readable details of the error. */
    public ErrorDetails details() {
        return details;
    }
}
