package io.serviceregistry.node.watch;

/** Thrown if this node has reached its limit of open watches. Another node may accept the watch. */
public final class TooManyWatchesException extends RuntimeException {
    private final int limit;

    public TooManyWatchesException(int limit) {
        this(limit + " watches are open on this node already", limit);
    }

    /** Creates an exception for a limit other than the number of watches, which the message names. */
    public TooManyWatchesException(String message, int limit) {
        super(message, null, false, false);
        this.limit = limit;
    }

    public int limit() {
        return limit;
    }
}
