package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Another token has this name. Nothing was applied. */
public final class TokenExistsException extends RegistryException {
    private static final long serialVersionUID = 1L;

    /** For the library and for doubles in tests. */
    public TokenExistsException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
