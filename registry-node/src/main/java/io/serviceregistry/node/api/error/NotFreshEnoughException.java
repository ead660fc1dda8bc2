package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if this node's view is older than a read allows. A retry may succeed later or on another node. */
public final class NotFreshEnoughException extends ApiException {
    private static final long serialVersionUID = 1L;

    public NotFreshEnoughException(String message) {
        super(ErrorCode.NOT_FRESH_ENOUGH, message);
    }
}
