package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if a caller is not authenticated or lacks a permission. The request had no effect. */
public final class AuthorizationException extends ApiException {
    private static final long serialVersionUID = 1L;

    private AuthorizationException(ErrorCode code, String message, CallerIdentity caller, String missing) {
        this(code, message, Map.of("caller", caller.abbreviated(), "missing", missing));
    }

    private AuthorizationException(ErrorCode code, String message, Map<String, String> metadata) {
        super(code, message, metadata);
    }

    public static AuthorizationException unauthenticated(CallerIdentity caller, String why) {
        return new AuthorizationException(ErrorCode.UNAUTHENTICATED, why, caller, "a valid token");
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
                        ErrorCode.UNAUTHENTICATED,
                        "the call has no token and no certificate with one spiffe URI, and anonymous lacks " + missing,
                        caller,
                        missing)
                : new AuthorizationException(
                        ErrorCode.PERMISSION_DENIED, caller.describe() + " lacks " + missing, caller, missing);
    }

    /** Returns the error for a caller with a valid JWT, but without any grant, which usually means that the wrong claim is configured. */
    public static AuthorizationException noGrant(CallerIdentity caller, String missing, String claim) {
        return new AuthorizationException(
                ErrorCode.PERMISSION_DENIED,
                caller.describe() + " lacks " + missing + "; no grant matches a name in the " + claim,
                caller,
                missing);
    }

    public static AuthorizationException permissionsChanged(CallerIdentity caller) {
        return new AuthorizationException(
                ErrorCode.PERMISSION_CHANGED,
                "the permissions of " + caller.describe() + " have changed or expired",
                caller,
                "");
    }

    /** Returns this error with the reason for a permission that the caller may not expect to need, and with the rule that grants it. */
    public AuthorizationException explained(String why, RequiredPermission need) {
        return because(
                why + "; add the rule " + need.asRule() + " beside the existing ones, which 'grant set' must repeat");
    }

    /** Returns this error with a reason at the end of its message. */
    public AuthorizationException because(String why) {
        return new AuthorizationException(code(), getMessage() + ": " + why, metadata());
    }
}
