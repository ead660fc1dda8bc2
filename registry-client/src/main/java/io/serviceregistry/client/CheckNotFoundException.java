package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** The instance has no such check. Nothing was applied. */
public final class CheckNotFoundException extends RegistryException {
    private static final long serialVersionUID = 1L;

    /** For the library and for doubles in tests. */
    public CheckNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
