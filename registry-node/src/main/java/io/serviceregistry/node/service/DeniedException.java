package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.TokenText;
import io.serviceregistry.node.core.access.Identity;

/** Thrown if a caller is not authenticated or lacks a permission. The request had no effect. */
public final class DeniedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The cause of a denial, named as in the public API schema. */
    public enum Reason {
        UNAUTHENTICATED,
        PERMISSION_DENIED,
        PERMISSION_CHANGED
    }

    private final Reason reason;
    private final String caller;
    private final String missing;

    private DeniedException(Reason reason, String message, Identity caller, String missing) {
        super(message, null, false, false);
        this.reason = reason;
        this.caller = shown(caller);
        this.missing = missing;
    }

    static DeniedException unproved(Identity caller, String why) {
        return new DeniedException(Reason.UNAUTHENTICATED, why, caller, "a valid token");
    }

    /** Returns the error for an invalid token. The message does not reveal whether a token with that name exists. */
    static DeniedException wrongToken(Identity caller) {
        boolean unreadable = caller.token().endsWith(TokenText.UNREADABLE);
        return unproved(
                caller,
                unreadable
                        ? "the token is malformed (expected: reg_NAME_ and 64 hexadecimal digits)"
                        : caller.token() + " is wrong, revoked or expired");
    }

    static DeniedException lacking(Identity caller, String missing) {
        return caller.isAnonymous()
                ? new DeniedException(
                        Reason.UNAUTHENTICATED,
                        "the call has no token and no certificate with one spiffe URI, and anonymous lacks " + missing,
                        caller,
                        missing)
                : new DeniedException(Reason.PERMISSION_DENIED, shown(caller) + " lacks " + missing, caller, missing);
    }

    static DeniedException changed(Identity caller) {
        return new DeniedException(
                Reason.PERMISSION_CHANGED,
                "the permissions of " + shown(caller) + " have changed or expired",
                caller,
                "");
    }

    public Reason reason() {
        return reason;
    }

    public String caller() {
        return caller;
    }

    public String missing() {
        return missing;
    }

    /** Returns the caller's names, abbreviated if long, because errors are sent in gRPC trailers, which clients limit to 8 KiB. */
    private static String shown(Identity caller) {
        String names = caller.toString();
        return names.length() <= Identity.MAX_NAME_BYTES
                ? names
                : caller.allNames().get(0) + " and " + (caller.allNames().size() - 1) + " more";
    }
}
