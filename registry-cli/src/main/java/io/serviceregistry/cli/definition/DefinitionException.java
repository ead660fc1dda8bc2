package io.serviceregistry.cli.definition;

import io.serviceregistry.cli.text.ErrorExcerpt;

/** Thrown if an instance definition is invalid. The one-line message gives the location, the value, and the expected form. */
public final class DefinitionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for an error at a location such as {@code web.yaml:12}. */
    public DefinitionException(String location, String error) {
        super(location + ": " + ErrorExcerpt.of(error));
    }

    private DefinitionException(String message) {
        super(message);
    }

    /** Returns an exception whose message continues with a hint. */
    public DefinitionException withHint(String hint) {
        return new DefinitionException(getMessage() + hint);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
