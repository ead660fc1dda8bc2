package io.serviceregistry.node.net.limits;

/** Thrown if the {@link ResponseMemoryPool} has no memory for a call or its response. The client may retry later, or on another node. */
public final class ResponseMemoryException extends RuntimeException {
    private final long limit;
    private final boolean tooLarge;

    ResponseMemoryException(String message, long limit) {
        this(message, limit, false);
    }

    ResponseMemoryException(String message, long limit, boolean tooLarge) {
        super(message, null, false, false);
        this.limit = limit;
        this.tooLarge = tooLarge;
    }

    /** Returns true if the response would not fit even if the pool were empty. */
    public boolean isTooLarge() {
        return tooLarge;
    }

    /** Returns the limit that was reached, in bytes. */
    public long limit() {
        return limit;
    }
}
