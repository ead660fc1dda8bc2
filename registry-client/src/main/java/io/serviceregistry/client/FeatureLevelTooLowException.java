package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the cluster does not support the request yet, because a member runs an older version. The request was not applied. */
public final class FeatureLevelTooLowException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public FeatureLevelTooLowException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
