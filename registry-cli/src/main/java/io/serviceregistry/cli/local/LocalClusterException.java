package io.serviceregistry.cli.local;

/** Thrown if an operation on a local cluster fails. The message is one line with the cause and the remedy. */
public final class LocalClusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LocalClusterException(String message) {
        super(message);
    }
}
