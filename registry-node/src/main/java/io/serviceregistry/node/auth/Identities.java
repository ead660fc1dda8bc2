package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.ClientCertificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Finds out who shows some credentials. A token and a certificate together give two names. Thread-safe, never blocks. */
public final class Identities {
    /** In any letter case (RFC 9110, 11.1). */
    private static final String BEARER = "Bearer ";

    private final Operators operators;
    private final Optional<Jwts> jwts;
    private final Clock clock;

    Identities(Operators operators, Optional<Jwts> jwts, Clock clock) {
        this.operators = operators;
        this.jwts = jwts;
        this.clock = clock;
    }

    /**
     * Who it is.
     *
     * @throws OverBudgetException when too many new JWTs come from his address
     */
    public Proof prove(Credentials credentials, String address) {
        Proof byToken = byToken(credentials.authorization(), address);
        ClientCertificate certificate = credentials.certificate().orElse(null);
        if (certificate == null) {
            return byToken;
        }
        // A connection may outlive the certificate that it began with.
        BooleanSupplier valid = () -> clock.wallMillis() <= certificate.expiresAtMillis();
        return valid.getAsBoolean()
                ? byToken.and(certificate.name(), valid)
                : Proof.flawed(address, "the certificate of this connection has expired: connect again");
    }

    private Proof byToken(String authorization, String address) {
        if (authorization.isEmpty()) {
            return Proof.lasting(Identity.anonymous(address));
        }
        if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return Proof.flawed(address, "the header authorization has no token (expected: Bearer TOKEN)");
        }
        String token = authorization.substring(BEARER.length()).strip();
        String hash = TokenText.hash(token);
        Optional<String> operator = operators.findName(hash);
        if (operator.isPresent()) {
            return Proof.of(
                    List.of(operator.get()),
                    address,
                    () -> operators.findName(hash).isPresent());
        }
        if (token.startsWith(TokenText.PREFIX)) {
            return Proof.lasting(new Identity(List.of(), Identity.TOKEN + TokenText.name(token), hash, address));
        }
        return jwts.map(issuer -> issuer.prove(token, hash, address))
                .orElseGet(
                        () -> Proof.flawed(address, "the token is none of this registry (expected: reg_NAME_SECRET)"));
    }

    void sweep() {
        jwts.ifPresent(Jwts::sweep);
    }
}
