package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if a different token with the same name already exists. The request was not applied. */
public final class TokenExistsException extends RegistryException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public TokenExistsException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
