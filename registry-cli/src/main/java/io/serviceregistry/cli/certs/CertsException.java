package io.serviceregistry.cli.certs;

/** Certificates cannot be made; the message is one line for the user. */
public final class CertsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CertsException(String message) {
        super(message);
    }

    CertsException(String message, Throwable cause) {
        super(message, cause);
    }
}
