package io.serviceregistry.node.api.error;

/** Thrown if this node's view is older than a read allows. A retry may succeed later or on another node. */
public final class NotFreshEnoughException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotFreshEnoughException(String message) {
        super(message, null, false, false);
    }
}
