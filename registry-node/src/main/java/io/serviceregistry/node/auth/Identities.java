package io.serviceregistry.node.auth;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.ClientCertificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Identifies callers by their credentials. A caller with both a token and a certificate has both names. Thread-safe and non-blocking. */
public final class Identities {
    private final Operators operators;
    private final Optional<Jwts> jwts;
    private final Clock clock;

    Identities(Operators operators, Optional<Jwts> jwts, Clock clock) {
        this.operators = operators;
        this.jwts = jwts;
        this.clock = clock;
    }

    /**
     * Authenticates a caller.
     *
     * @throws OverBudgetException if the caller's address exceeds the rate limit for verifying new JWTs
     */
    public Proof prove(Credentials credentials, String address) {
        Proof byToken = byToken(credentials, address);
        ClientCertificate certificate = credentials.certificate().orElse(null);
        if (certificate == null) {
            return byToken;
        }
        // The client certificate may expire while the connection is open.
        BooleanSupplier valid = () -> clock.wallMillis() <= certificate.expiresAtMillis();
        return valid.getAsBoolean()
                ? byToken.and(certificate.name(), valid)
                : Proof.flawed(address, "the client certificate of this connection has expired; reconnect");
    }

    private Proof byToken(Credentials credentials, String address) {
        if (credentials.equals(Credentials.OF_THIS_NODE)) {
            return Proof.of(List.of(Identity.OPERATOR + "(node)"), address, () -> true);
        }
        if (!credentials.authorizes()) {
            return Proof.lasting(Identity.anonymous(address));
        }
        Credentials.Token token = credentials.token().orElse(null);
        if (token == null) {
            return Proof.flawed(address, "the Authorization header has no token (expected: Bearer TOKEN)");
        }
        String hash = token.hash();
        Optional<String> operator = operators.findName(hash);
        if (operator.isPresent()) {
            return Proof.of(
                    List.of(operator.get()),
                    address,
                    () -> operators.findName(hash).isPresent());
        }
        if (token.claims().isPresent()) {
            return Proof.lasting(new Identity(List.of(), token.claims().get(), hash, address));
        }
        return jwts.map(issuer -> issuer.prove(token.text(), hash, address))
                .orElseGet(() ->
                        Proof.flawed(address, "the token was not issued by this registry (expected: reg_NAME_SECRET)"));
    }

    void sweep() {
        jwts.ifPresent(Jwts::sweep);
    }
}
