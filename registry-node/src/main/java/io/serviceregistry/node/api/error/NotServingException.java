package io.serviceregistry.node.api.error;

/** Thrown if this node cannot serve a request, but another node may. The request was not applied. */
public final class NotServingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reason why a node cannot serve a request. */
    public enum Reason {
        /** The node has not caught up since it started, so its responses could be stale. */
        NOT_READY,
        /** The node has not caught up, and serves only {@code LOCAL} reads without a maximum age. */
        STALE_READS_ONLY,
        /** The node lacks the key that is needed to verify the caller's credentials. */
        CANNOT_TELL,
        /** The node's state has diverged from that of the majority, so its responses could be wrong. */
        STATE_DIVERGED,
        /** The node is shutting down. */
        STOPPING
    }

    private final Reason reason;

    public NotServingException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
