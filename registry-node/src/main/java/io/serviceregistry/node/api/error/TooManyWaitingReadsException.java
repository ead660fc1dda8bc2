package io.serviceregistry.node.api.error;

/** Thrown if the limit of reads waiting on this node is reached. A later retry may succeed. */
public final class TooManyWaitingReadsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int limit;

    public TooManyWaitingReadsException(int limit) {
        super("too many reads are waiting on this node (limit: " + limit + ')', null, false, false);
        this.limit = limit;
    }

    /** Returns the maximum number of waiting reads. */
    public int limit() {
        return limit;
    }
}
