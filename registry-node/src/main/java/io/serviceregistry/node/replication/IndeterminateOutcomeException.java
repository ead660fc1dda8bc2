package io.serviceregistry.node.replication;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if it is unknown whether a command was or will be committed. A retry is safe only with the same request id. */
public final class IndeterminateOutcomeException extends ApiException {
    private static final long serialVersionUID = 1L;

    public IndeterminateOutcomeException(String message) {
        super(ErrorCode.INDETERMINATE, message);
    }
}
