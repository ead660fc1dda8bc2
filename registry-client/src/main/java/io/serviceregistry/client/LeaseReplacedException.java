package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a newer registration of the instance has replaced the caller's lease. The caller is permanently fenced and must not re-register
 * automatically.
 */
public final class LeaseReplacedException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public LeaseReplacedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
