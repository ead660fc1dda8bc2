package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if the limit of reads waiting on this node is reached. A later retry may succeed. */
public final class TooManyWaitingReadsException extends ApiException {
    private static final long serialVersionUID = 1L;

    public TooManyWaitingReadsException(int limit) {
        super(ErrorCode.OVERLOADED, "too many reads are waiting on this node (limit: " + limit + ')', limit);
    }
}
