package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** The token is wrong, revoked or expired; or the call has none and needs one. */
public final class UnauthenticatedException extends AccessRefusedException {
    private static final long serialVersionUID = 1L;

    /** For the library and for doubles in tests. */
    public UnauthenticatedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
