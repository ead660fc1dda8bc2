package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the instance is not registered. The request was not applied. */
public final class InstanceNotFoundException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public InstanceNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
