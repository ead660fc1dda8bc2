package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown on a request to end self-preservation for a service that is not in self-preservation. The request was not applied. */
public final class ServiceNotHeldException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public ServiceNotHeldException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
