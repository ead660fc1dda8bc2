package io.serviceregistry.node.membership;

/** Thrown if a node cannot accept an invitation to join the cluster. Its state is unchanged, and the message gives the reason. */
public final class InviteRejectedException extends Exception {
    InviteRejectedException(String message) {
        super(message);
    }
}
