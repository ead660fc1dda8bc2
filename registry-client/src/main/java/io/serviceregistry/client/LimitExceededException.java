package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if a request would exceed a limit, such as that of instances, sessions or keys. The request was not applied. */
public final class LimitExceededException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public LimitExceededException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }

    /** Returns the limit as a decimal string, or an empty string if the registry reported none. */
    public String limit() {
        return details().metadataValue("limit");
    }

    /** Returns the value that would exceed the limit, or an empty string if the registry reported none. */
    public String value() {
        return details().metadataValue("value");
    }
}
