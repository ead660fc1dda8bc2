package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if a field of the request is invalid. The request was not applied, and retrying it unchanged will fail again. */
public final class InvalidFieldException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public InvalidFieldException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }

    /** Returns the path of the invalid field, such as "instance.endpoints[0].uri", or an empty string if the registry reported none. */
    public String field() {
        return details().metadataValue("field");
    }

    /** Returns the rejected value, or an empty string if the registry reported none. */
    public String value() {
        return details().metadataValue("value");
    }

    /** Returns the validation rule that the value violates, or an empty string if the registry reported none. */
    public String rule() {
        return details().metadataValue("rule");
    }
}
