package io.serviceregistry.node.replication;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if a membership change or leadership transfer is rejected and has no effect. The message gives a human-readable reason. */
public final class MembershipRejectedException extends ApiException {
    private static final long serialVersionUID = 1L;

    public MembershipRejectedException(String message) {
        super(ErrorCode.MEMBERSHIP_REFUSED, message);
    }
}
