package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the outcome of a write is unknown: it may have been applied, or may still be until its last attempt times out. Read the current
 * state from the registry before repeating the write.
 */
public final class IndeterminateException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public IndeterminateException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
