package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** The registry refuses the caller, until he has another token or a grant. Nothing was applied. */
public abstract class AccessRefusedException extends RegistryException {
    private static final long serialVersionUID = 1L;

    AccessRefusedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
