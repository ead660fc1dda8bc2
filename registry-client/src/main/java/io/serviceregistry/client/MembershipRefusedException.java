package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the cluster rejects a membership change: the node is unreachable or not new, another change is in progress, or the change would
 * leave no responsive majority. The membership is unchanged.
 */
public final class MembershipRefusedException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public MembershipRefusedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
