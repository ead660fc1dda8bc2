package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the status override to remove does not exist. The request was not applied. */
public final class OverrideNotFoundException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public OverrideNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
