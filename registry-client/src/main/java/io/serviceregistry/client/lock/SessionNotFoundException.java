package io.serviceregistry.client.lock;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.RegistryException;
import org.jspecify.annotations.Nullable;

/** Thrown if a session was closed or has expired. Its locks and ephemeral keys are gone; open a new session. */
public final class SessionNotFoundException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public SessionNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
