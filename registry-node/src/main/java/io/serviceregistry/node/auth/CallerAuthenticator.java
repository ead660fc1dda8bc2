package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.net.tls.ClientCertificateIdentity;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Identifies callers by their credentials. A caller with both a token and a certificate has both names. Thread-safe and non-blocking. */
public final class CallerAuthenticator {
    private final OperatorTokens operators;
    private final Optional<JwtAuthenticator> jwts;
    private final Clock clock;

    CallerAuthenticator(OperatorTokens operators, Optional<JwtAuthenticator> jwts, Clock clock) {
        this.operators = operators;
        this.jwts = jwts;
        this.clock = clock;
    }

    /** Authenticates a caller. Throws {@link RateLimitExceededException} if its address has too many new JWTs verified per second. */
    public AuthenticationResult authenticate(RequestCredentials credentials, String address) {
        AuthenticationResult byToken = byToken(credentials, address);
        ClientCertificateIdentity certificate = credentials.certificate().orElse(null);
        if (certificate == null) {
            return byToken;
        }
        // The client certificate may expire while the connection is open.
        BooleanSupplier valid = () -> clock.wallMillis() <= certificate.expiresAtMillis();
        return valid.getAsBoolean()
                ? byToken.withName(certificate.name(), valid)
                : AuthenticationResult.failed(
                        address, "the client certificate of this connection has expired; reconnect");
    }

    private AuthenticationResult byToken(RequestCredentials credentials, String address) {
        if (credentials.equals(RequestCredentials.INTERNAL)) {
            return AuthenticationResult.of(List.of(CallerIdentity.OPERATOR_PREFIX + "(node)"), address, () -> true);
        }
        if (!credentials.hasAuthorizationHeader()) {
            return AuthenticationResult.permanent(CallerIdentity.anonymous(address));
        }
        RequestCredentials.Token token = credentials.token().orElse(null);
        if (token == null) {
            return AuthenticationResult.failed(
                    address, "the Authorization header has no token (expected: Bearer TOKEN)");
        }
        String hash = token.hash();
        Optional<String> operator = operators.findName(hash);
        if (operator.isPresent()) {
            return AuthenticationResult.of(
                    List.of(operator.get()),
                    address,
                    () -> operators.findName(hash).isPresent());
        }
        if (token.claimedName().isPresent()) {
            return AuthenticationResult.permanent(
                    new CallerIdentity(List.of(), token.claimedName().get(), hash, address));
        }
        return jwts.map(issuer -> issuer.authenticate(token.text(), hash, address))
                .orElseGet(() -> AuthenticationResult.failed(
                        address, "the token was not issued by this registry (expected: reg_NAME_SECRET)"));
    }

    void sweep() {
        if (jwts.isPresent()) { // a method reference would load the JWT library even if it is not used
            jwts.orElseThrow().sweep();
        }
    }
}
