package io.serviceregistry.node.api.error;

import io.serviceregistry.node.mirror.LinkFailure;

/** Thrown if this node could not read from a remote cluster with the requested settings. Nothing was changed. */
public final class RemoteCheckFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LinkFailure failure;

    public RemoteCheckFailedException(String cluster, LinkFailure failure) {
        super("cannot read from the cluster " + cluster + ": " + failure.message(), null, false, false);
        this.failure = failure;
    }

    public LinkFailure failure() {
        return failure;
    }
}
