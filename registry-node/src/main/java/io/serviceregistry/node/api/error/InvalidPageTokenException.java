package io.serviceregistry.node.api.error;

/** Thrown if a page token was not issued by this registry, or was issued for a different query. */
public final class InvalidPageTokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * @param parameters names the query parameters that must not change between pages
     */
    public InvalidPageTokenException(String parameters) {
        super("invalid page token: not issued by this registry for this " + parameters, null, false, false);
    }
}
