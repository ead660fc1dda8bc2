package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the lease is unknown, because its instance was removed or it was never granted. The request was not applied. */
public final class LeaseUnknownException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public LeaseUnknownException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
