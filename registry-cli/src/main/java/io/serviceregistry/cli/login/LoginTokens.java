package io.serviceregistry.cli.login;

import java.time.Instant;

/**
 * The secrets of a login. The times are by this machine's clock, which may differ from the provider's.
 *
 * @param jwt the token that the nodes accept
 * @param refreshToken the token that only the provider receives, or an empty string if the login cannot be renewed
 * @param notRenewableReason why there is no refresh token, or an empty string
 */
public record LoginTokens(
        String jwt, Instant renewAt, Instant expiresAt, String refreshToken, String notRenewableReason) {

    public boolean isRenewable() {
        return !refreshToken.isEmpty();
    }

    boolean needsRenewal(Instant now) {
        return isRenewable() && !now.isBefore(renewAt);
    }

    boolean isExpired(Instant now) {
        return !now.isBefore(expiresAt);
    }

    LoginTokens notRenewable(String reason) {
        return new LoginTokens(jwt, renewAt, expiresAt, "", reason);
    }

    /** Returns a description that omits the secrets. */
    @Override
    public String toString() {
        return "LoginTokens[until " + expiresAt + ']';
    }
}
