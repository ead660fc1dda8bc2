package io.serviceregistry.node.net.limits;

/** Thrown if the node has no memory for a request. Nothing was applied, and the client may retry later. */
public final class RequestMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long limit;

    public RequestMemoryException(long limit) {
        super(
                "large requests use their memory limit of " + limit + " bytes on this node; retry later",
                null,
                false,
                false);
        this.limit = limit;
    }

    /** Returns the limit that was reached, in bytes. */
    public long limit() {
        return limit;
    }
}
