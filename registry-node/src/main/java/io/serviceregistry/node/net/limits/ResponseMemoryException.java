package io.serviceregistry.node.net.limits;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if the {@link ResponseMemoryPool} has no memory for a call or its response. The client may retry later, or on another node. */
public final class ResponseMemoryException extends ApiException {
    private final boolean tooLarge;

    ResponseMemoryException(String message, long limit) {
        this(message, limit, false);
    }

    ResponseMemoryException(String message, long limit, boolean tooLarge) {
        super(ErrorCode.OVERLOADED, message, limit);
        this.tooLarge = tooLarge;
    }

    /** Returns true if the response would not fit even if the pool were empty. */
    public boolean isTooLarge() {
        return tooLarge;
    }
}
