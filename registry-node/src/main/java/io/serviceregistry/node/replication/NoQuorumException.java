package io.serviceregistry.node.replication;

/** Thrown if no quorum confirmed a linearizable read in time. Nothing was changed, so a retry is safe. */
public final class NoQuorumException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoQuorumException(String message) {
        super(message, null, false, false);
    }
}
