package io.serviceregistry.node.connection;

/** The {@link ResponseBudget} cannot accept a call or its response. The caller may retry later, or on another node. */
public final class ResponseBudgetException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long limit;

    ResponseBudgetException(String message, long limit) {
        super(message, null, false, false);
        this.limit = limit;
    }

    /** The limit that was reached, in bytes. */
    public long limit() {
        return limit;
    }
}
