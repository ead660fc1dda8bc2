package io.serviceregistry.node.replication;

/** Thrown if it is unknown whether a command was or will be committed. A retry is safe only with the same request id. */
public final class IndeterminateOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public IndeterminateOutcomeException(String message) {
        super(message, null, false, false);
    }
}
