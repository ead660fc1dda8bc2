package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the given node is not a member of the cluster. */
public final class MemberNotFoundException extends RegistryException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. Public so that test doubles can throw it. */
    public MemberNotFoundException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }
}
