package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the registry rejects the caller's credentials or the caller lacks a permission. The request was not applied, and will keep
 * failing until the caller has another token or a new grant.
 */
public abstract class AccessRefusedException extends RegistryException {
    private static final long serialVersionUID = 1L;

    AccessRefusedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
