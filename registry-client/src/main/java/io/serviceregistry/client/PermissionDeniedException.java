package io.serviceregistry.client;

import org.jspecify.annotations.Nullable;

/** The caller lacks a right. */
public final class PermissionDeniedException extends AccessRefusedException {
    private static final long serialVersionUID = 1L;

    /** For the library and for doubles in tests. */
    public PermissionDeniedException(String message, ErrorDetails details, @Nullable Throwable cause) {
        super(message, details, cause);
    }

    /** The caller's names; empty when the registry named none. */
    public String caller() {
        return details().particular("caller");
    }

    /** What he lacks, such as "REGISTER on default/payments"; empty when the registry named nothing. */
    public String missing() {
        return details().particular("missing");
    }
}
