package io.serviceregistry.node.net.limits;

/** Thrown if the {@link ResponseMemoryPool} has no memory for a call or its response. The client may retry later, or on another node. */
public final class ResponseMemoryException extends RuntimeException {
    private final long limit;

    ResponseMemoryException(String message, long limit) {
        super(message, null, false, false);
        this.limit = limit;
    }

    /** Returns the limit that was reached, in bytes. */
    public long limit() {
        return limit;
    }
}
