package io.serviceregistry.cli.agent.definition;

/** A definition breaks a rule. The message is one line: the place, the value, and what was expected. */
public final class DefinitionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** At a place such as {@code web.yaml:12}. */
    public DefinitionException(String place, String mistake) {
        super(place + ": " + mistake);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
