package io.serviceregistry.node.replication;

/** Thrown if a command was not appended to the log and never will be. A retry is safe, on this node or another. */
public final class NotProposedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reason why a command was not proposed. */
    public enum Reason {
        /** No leader could be reached in time. */
        NO_LEADER,
        /** The receiving node is not the leader. Used only between nodes: the node that the client called retries. */
        NOT_LEADER,
        /** The write queue for the command's priority is full. */
        OVERLOADED,
        /** The writes to the key-value store exceed their rate limit. */
        KEY_WRITE_RATE_LIMIT,
        /** The deadline of the command passed before it was proposed. */
        DEADLINE_PASSED,
        /** The node is shutting down. */
        STOPPING
    }

    private final Reason reason;

    public NotProposedException(Reason reason) {
        // Common under load, so no stack trace is captured.
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
