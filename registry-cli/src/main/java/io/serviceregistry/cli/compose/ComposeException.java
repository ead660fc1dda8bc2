package io.serviceregistry.cli.compose;

/** Thrown if a Docker or Docker Compose operation fails. The message is one line for the user. */
public final class ComposeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ComposeException(String message) {
        super(message);
    }
}
