package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the instance has changed since the revision that the caller expected. The request was not applied; read the instance again
 * before retrying.
 */
public final class RevisionMismatchException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public RevisionMismatchException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
