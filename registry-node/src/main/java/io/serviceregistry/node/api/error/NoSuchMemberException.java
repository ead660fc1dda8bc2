package io.serviceregistry.node.api.error;

/** Thrown if the requested node is not a member of the cluster. The membership is unchanged. */
public final class NoSuchMemberException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoSuchMemberException(String message) {
        super(message, null, false, false);
    }
}
