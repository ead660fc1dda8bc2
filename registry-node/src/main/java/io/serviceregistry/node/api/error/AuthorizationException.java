package io.serviceregistry.node.api.error;

import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.core.permission.CallerIdentity;

/** Thrown if a caller is not authenticated or lacks a permission. The request had no effect. */
public final class AuthorizationException extends RuntimeException {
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

    private AuthorizationException(Reason reason, String message, CallerIdentity caller, String missing) {
        super(message, null, false, false);
        this.reason = reason;
        this.caller = displayName(caller);
        this.missing = missing;
    }

    public static AuthorizationException unauthenticated(CallerIdentity caller, String why) {
        return new AuthorizationException(Reason.UNAUTHENTICATED, why, caller, "a valid token");
    }

    /** Returns the error for an invalid token. The message does not reveal whether a token with that name exists. */
    public static AuthorizationException invalidToken(CallerIdentity caller) {
        boolean malformed = caller.token().endsWith(TokenFormat.MALFORMED_NAME);
        return unauthenticated(
                caller,
                malformed
                        ? "the token is malformed (expected: reg_NAME_ and 64 hexadecimal digits)"
                        : caller.token() + " is wrong, revoked or expired");
    }

    public static AuthorizationException missingPermission(CallerIdentity caller, String missing) {
        return caller.isAnonymous()
                ? new AuthorizationException(
                        Reason.UNAUTHENTICATED,
                        "the call has no token and no certificate with one spiffe URI, and anonymous lacks " + missing,
                        caller,
                        missing)
                : new AuthorizationException(
                        Reason.PERMISSION_DENIED, displayName(caller) + " lacks " + missing, caller, missing);
    }

    public static AuthorizationException permissionsChanged(CallerIdentity caller) {
        return new AuthorizationException(
                Reason.PERMISSION_CHANGED,
                "the permissions of " + displayName(caller) + " have changed or expired",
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
    private static String displayName(CallerIdentity caller) {
        String names = caller.toString();
        return names.length() <= CallerIdentity.MAX_NAME_BYTES
                ? names
                : caller.allNames().get(0) + " and " + (caller.allNames().size() - 1) + " more";
    }
}
