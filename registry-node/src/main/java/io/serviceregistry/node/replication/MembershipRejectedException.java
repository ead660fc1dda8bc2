package io.serviceregistry.node.replication;

/** Thrown if a membership change or leadership transfer is rejected and has no effect. The message gives a human-readable reason. */
public final class MembershipRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MembershipRejectedException(String message) {
        super(message, null, false, false);
    }
}
