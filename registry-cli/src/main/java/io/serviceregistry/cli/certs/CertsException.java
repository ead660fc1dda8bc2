package io.serviceregistry.cli.certs;

/** Thrown if certificates cannot be read or issued. The message is one line for the user. */
public final class CertsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CertsException(String message) {
        super(message);
    }

    CertsException(String message, Throwable cause) {
        super(message, cause);
    }
}
