package io.serviceregistry.node.net.limits;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if the node has no memory for a request. Nothing was applied, and the client may retry later. */
public final class RequestMemoryException extends ApiException {
    private static final long serialVersionUID = 1L;

    public RequestMemoryException(long limit) {
        super(
                ErrorCode.OVERLOADED,
                "large requests use their memory limit of " + limit + " bytes on this node; retry later",
                limit);
    }
}
