package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The result of authenticating a caller's credentials.
 *
 * @param credentialError why the credentials are invalid. Ignored while access control is not enforced, because proxies forward credentials that were
 *     meant for themselves
 * @param stillValid returns whether the credentials are still valid; polled by streams
 * @param jwt the claims of the caller's JWT, if it has a valid one
 */
public record AuthenticationResult(
        CallerIdentity identity,
        Optional<CredentialError> credentialError,
        BooleanSupplier stillValid,
        Optional<JwtCaller> jwt) {
    /** The reason why credentials are invalid, which quotes no secret. If {@code retryable}, another node may verify them. */
    public record CredentialError(String reason, boolean retryable) {}

    public AuthenticationResult(
            CallerIdentity identity, Optional<CredentialError> credentialError, BooleanSupplier stillValid) {
        this(identity, credentialError, stillValid, Optional.empty());
    }

    /** Returns the name under which the caller is limited and listed as a consumer. The members of a group count separately. */
    public String callerName() {
        return jwt.isPresent() && jwt.get().hasGroups() ? identity.author() : identity.toString();
    }

    static AuthenticationResult of(JwtCaller jwt, String address, BooleanSupplier stillValid) {
        CallerIdentity identity = new CallerIdentity(jwt.names(), "", "", address, jwt.user());
        return new AuthenticationResult(identity, Optional.empty(), stillValid, Optional.of(jwt));
    }

    static AuthenticationResult of(List<String> names, String address, BooleanSupplier stillValid) {
        return new AuthenticationResult(new CallerIdentity(names, "", "", address), Optional.empty(), stillValid);
    }

    static AuthenticationResult permanent(CallerIdentity identity) {
        return new AuthenticationResult(identity, Optional.empty(), () -> true);
    }

    static AuthenticationResult failed(String address, String reason) {
        return failed(address, new CredentialError(reason, false));
    }

    static AuthenticationResult failed(String address, CredentialError credentialError) {
        return new AuthenticationResult(CallerIdentity.anonymous(address), Optional.of(credentialError), () -> true);
    }

    /** Returns a copy with an additional caller name and the validity check of that name. */
    AuthenticationResult withName(String name, BooleanSupplier nameValid) {
        List<String> names = new ArrayList<>(identity.names());
        names.add(name);
        return new AuthenticationResult(
                identity.withNames(names),
                credentialError,
                () -> stillValid.getAsBoolean() && nameValid.getAsBoolean(),
                jwt);
    }
}
