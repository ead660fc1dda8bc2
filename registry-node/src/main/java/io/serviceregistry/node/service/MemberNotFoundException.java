package io.serviceregistry.node.service;

/** Thrown if the requested node is not a member of the cluster. The membership is unchanged. */
public final class MemberNotFoundException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MemberNotFoundException(String message) {
        super(message, null, false, false);
    }
}
