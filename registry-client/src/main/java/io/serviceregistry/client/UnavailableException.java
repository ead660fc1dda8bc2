package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a call could not be served before its deadline, because no node, leader or quorum was available or the cluster was overloaded.
 * The call was not applied and may be retried. {@link #reason()} returns the error of the last attempt.
 */
public final class UnavailableException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public UnavailableException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
