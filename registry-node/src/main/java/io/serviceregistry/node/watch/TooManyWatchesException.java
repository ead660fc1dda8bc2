package io.serviceregistry.node.watch;

/** Thrown if this node has reached its limit of open watches. Another node may accept the watch. */
public final class TooManyWatchesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int limit;

    public TooManyWatchesException(int limit) {
        super(limit + " watches are open on this node already", null, false, false);
        this.limit = limit;
    }

    /** Returns the maximum number of open watches on this node. */
    public int limit() {
        return limit;
    }
}
