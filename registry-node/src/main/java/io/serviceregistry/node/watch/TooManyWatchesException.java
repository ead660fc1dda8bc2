package io.serviceregistry.node.watch;

/** Thrown if this node has reached its limit of open watches. Another node may accept the watch. */
public final class TooManyWatchesException extends RuntimeException {
    private final int limit;

    public TooManyWatchesException(int limit) {
        super(limit + " watches are open on this node already", null, false, false);
        this.limit = limit;
    }

    public int limit() {
        return limit;
    }
}
