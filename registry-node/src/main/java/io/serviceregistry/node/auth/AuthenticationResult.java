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
 */
public record AuthenticationResult(
        CallerIdentity identity, Optional<CredentialError> credentialError, BooleanSupplier stillValid) {
    /** The reason why credentials are invalid, which never quotes them. If {@code retryable}, another node may verify them. */
    public record CredentialError(String reason, boolean retryable) {}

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
                new CallerIdentity(names, identity.token(), identity.tokenHash(), identity.address()),
                credentialError,
                () -> stillValid.getAsBoolean() && nameValid.getAsBoolean());
    }
}
