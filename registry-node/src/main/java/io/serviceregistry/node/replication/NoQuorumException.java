package io.serviceregistry.node.replication;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if no quorum confirmed a linearizable read in time. Nothing was changed, so a retry is safe. */
public final class NoQuorumException extends ApiException {
    private static final long serialVersionUID = 1L;

    public NoQuorumException(String message) {
        super(ErrorCode.NO_QUORUM, message);
    }
}
