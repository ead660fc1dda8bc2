package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the caller's token is invalid, revoked or expired, or if a required token is missing. */
public final class UnauthenticatedException extends AccessRefusedException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public UnauthenticatedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
