package io.serviceregistry.node.api.error;

import io.serviceregistry.node.mirror.LinkFailure;

/** Thrown if the check that precedes a change of a link has failed. Nothing was changed. */
public final class RemoteCheckFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LinkFailure failure;

    private RemoteCheckFailedException(String message, LinkFailure failure) {
        super(message, null, false, false);
        this.failure = failure;
    }

    /** Returns the error for settings with which this node cannot read from a remote. */
    public static RemoteCheckFailedException unreadable(String cluster, LinkFailure failure) {
        return new RemoteCheckFailedException(
                "cannot read from the cluster " + cluster + ": " + failure.message(), failure);
    }

    /** Returns the error for a change that takes namespaces away from a home that may still accept them. */
    public static RemoteCheckFailedException unsafeMove(String oldHome, LinkFailure failure) {
        return new RemoteCheckFailedException(
                "this change could let two clusters grant the same lock, because the cluster " + oldHome
                        + " has not confirmed that it gave up its namespaces: " + failure.message()
                        + ". If that cluster is permanently lost, or only its addresses have changed, skip this check"
                        + " with --no-check (skip_check in the API)",
                failure);
    }

    public LinkFailure failure() {
        return failure;
    }
}
