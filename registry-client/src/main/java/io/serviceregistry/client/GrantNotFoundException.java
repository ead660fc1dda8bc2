package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** There is no such grant. Nothing was applied. */
public final class GrantNotFoundException extends RegistryException {
    private static final long serialVersionUID = 1L;

    /** For the library and for doubles in tests. */
    public GrantNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
