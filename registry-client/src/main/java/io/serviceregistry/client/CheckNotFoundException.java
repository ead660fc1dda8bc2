package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the instance has no health check with the given name. The request was not applied. */
public final class CheckNotFoundException extends RegistryException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public CheckNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
