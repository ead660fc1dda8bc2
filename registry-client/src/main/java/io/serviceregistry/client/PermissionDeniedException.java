package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the caller lacks a permission that the request requires. */
public final class PermissionDeniedException extends AccessRefusedException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public PermissionDeniedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }

    /** Returns the principal names of the caller, or an empty string if the registry reported none. */
    public String caller() {
        return details().metadataValue("caller");
    }

    /** Returns the missing permission, such as "REGISTER on default/payments", or an empty string if the registry reported none. */
    public String missing() {
        return details().metadataValue("missing");
    }
}
