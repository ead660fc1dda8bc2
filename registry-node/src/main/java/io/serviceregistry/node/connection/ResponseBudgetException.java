package io.serviceregistry.node.connection;

/** Thrown if the {@link ResponseBudget} has no memory for a call or its response. The client may retry later, or on another node. */
public final class ResponseBudgetException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long limit;

    ResponseBudgetException(String message, long limit) {
        super(message, null, false, false);
        this.limit = limit;
    }

    /** Returns the limit that was reached, in bytes. */
    public long limit() {
        return limit;
    }
}
