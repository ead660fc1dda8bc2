package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if a registration required the instance to be absent, but it is already registered. The request was not applied. */
public final class InstanceExistsException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public InstanceExistsException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
