package io.serviceregistry.client.kv;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.RegistryException;
import org.jspecify.annotations.Nullable;

/** Thrown if a condition of a transaction does not hold. Nothing was changed. The metadata entry {@code condition} has its index. */
public final class ConditionFailedException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public ConditionFailedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
