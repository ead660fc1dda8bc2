package io.serviceregistry.node.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.serviceregistry.node.config.JwtConfig;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.time.Clock;
import java.text.ParseException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the JWTs of one issuer and extracts the caller's names. Verifying a signature takes up to a few milliseconds, so results are
 * cached by token hash. A JWT is valid until its {@code exp}, as long as the issuer publishes its key. Thread-safe and non-blocking.
 */
final class Jwts {
    /** Maximum number of names per JWT. Limited because every logged command of the caller contains them. */
    static final int MAX_NAMES = 32;

    /** Maximum number of cached JWTs, about 50 MB. Further JWTs are verified on every request. */
    private static final int MAX_KNOWN = 100_000;

    /** Tolerance for an issuer whose clock is ahead, because a JWT is often used in the second in which it was issued. */
    private static final long AHEAD_MILLIS = 60_000;

    /** The accepted signature algorithms, all asymmetric. With HMAC, an attacker could sign by using a public key as the secret. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    /** Matches the names that can be the subject of a grant. */
    private static final Pattern NAME =
            Pattern.compile("[^\\p{C}*]{1," + (Identity.MAX_NAME_BYTES - Identity.JWT.length()) + '}');

    private record Checked(List<String> names, long expiresAtMillis, JWK key) {}

    /** Thrown if a JWT is invalid or cannot be verified. */
    private static final class WrongException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean ofThisNode;

        WrongException(String why, boolean ofThisNode) {
            super(why, null, false, false);
            this.ofThisNode = ofThisNode;
        }
    }

    private final JwtConfig config;
    private final IssuerKeys keys;
    private final Budgets budgets;
    private final Clock clock;
    private final Map<String, Checked> known = new ConcurrentHashMap<>();

    Jwts(JwtConfig config, IssuerKeys keys, Budgets budgets, Clock clock) {
        this.config = config;
        this.keys = keys;
        this.budgets = budgets;
        this.clock = clock;
    }

    Proof prove(String text, String hash, String address) {
        Checked before = known.get(hash);
        if (before != null && holds(before)) {
            return proof(before, address);
        }
        if (keys.current().isEmpty()) {
            return Proof.flawed(
                    address, new Proof.Flaw("this node has not fetched the keys of the JWT issuer yet", true));
        }
        try {
            Checked checked = check(parse(text), address);
            if (known.size() < MAX_KNOWN) {
                known.put(hash, checked);
            }
            return proof(checked, address);
        } catch (WrongException e) {
            return Proof.flawed(address, new Proof.Flaw("the JWT " + e.getMessage(), e.ofThisNode));
        } catch (OverBudgetException e) {
            throw e;
            // Malformed headers and characters cause runtime exceptions.
        } catch (ParseException | JOSEException | RuntimeException e) {
            return Proof.flawed(
                    address,
                    "the token is neither a registry token nor a signed JWT with valid claim types (RFC 7519)");
        }
    }

    /** Evicts cached JWTs that are no longer valid. */
    void sweep() {
        known.values().removeIf(checked -> !holds(checked));
    }

    /**
     * Parses a JWT, accepting only the canonical compact form of RFC 7515. The library ignores padding, unused bits and invalid characters,
     * so variants of one JWT could otherwise fill {@link #known}. An ECDSA JWT still has two variants, because issuers sign with both s and
     * -s.
     *
     * <p>Caching one entry per signed payload would not work: replicas that received the same claims in the same second would evict each
     * other and exhaust their rate limit for signature verification.
     */
    private static SignedJWT parse(String text) throws ParseException {
        for (String part : text.split("\\.", -1)) {
            byte[] bytes = Base64.getUrlDecoder().decode(part);
            if (!Base64.getUrlEncoder().withoutPadding().encodeToString(bytes).equals(part)) {
                throw new ParseException("not the compact form", 0);
            }
        }
        return SignedJWT.parse(text);
    }

    private Proof proof(Checked checked, String address) {
        return Proof.of(checked.names(), address, () -> holds(checked));
    }

    private boolean holds(Checked checked) {
        return clock.wallMillis() < checked.expiresAtMillis()
                && keys.current().orElse(List.of()).contains(checked.key());
    }

    /** Validates the claims of a JWT, and its signature last because that is the most expensive step. */
    private Checked check(SignedJWT jwt, String address) throws WrongException, ParseException, JOSEException {
        JWTClaimsSet claims = jwt.getJWTClaimsSet();
        require(ALGORITHMS.contains(jwt.getHeader().getAlgorithm()), "is not signed by RSA or ECDSA");
        require(config.issuer().equals(claims.getIssuer()), "has an iss that does not match auth.jwt-issuer");
        require(claims.getAudience().contains(config.audience()), "has an aud that does not match auth.jwt-audience");
        require(claims.getExpirationTime() != null, "has no exp");
        long expiresAtMillis = claims.getExpirationTime().toInstant().toEpochMilli();
        require(clock.wallMillis() < expiresAtMillis, "has expired");
        require(
                claims.getNotBeforeTime() == null
                        || claims.getNotBeforeTime().toInstant().toEpochMilli() <= clock.wallMillis() + AHEAD_MILLIS,
                "is not valid yet");
        return new Checked(names(claim(claims.getClaims(), config.claim())), expiresAtMillis, signer(jwt, address));
    }

    /** Returns the JWT claim at a dotted path. Names such as {@code kubernetes.io} contain dots, so the longest match is tried first. */
    private static @Nullable Object claim(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.lastIndexOf('.'); found == null && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = claim(nested, path.substring(dot + 1));
            }
        }
        return found;
    }

    private List<String> names(@Nullable Object claim) throws WrongException {
        Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
        List<String> names = values.filter(value ->
                        value instanceof String name && NAME.matcher(name).matches())
                .map(name -> Identity.JWT + name)
                .distinct()
                .toList();
        require(
                !names.isEmpty() && names.size() <= MAX_NAMES,
                "has " + names.size() + " names in its claim " + config.claim() + " (expected: 1.." + MAX_NAMES + ')');
        return names;
    }

    private JWK signer(SignedJWT jwt, String address) throws WrongException, JOSEException {
        JWKMatcher fitting = JWKMatcher.forJWSHeader(jwt.getHeader());
        for (JWK key : keys.current().orElse(List.of())) {
            if (fitting.matches(key)) {
                budgets.spend(Budgets.Kind.SIGNATURES, address);
                JWSVerifier verifier = KeySet.verifier(key);
                if (verifier.supportedJWSAlgorithms().contains(jwt.getHeader().getAlgorithm())
                        && jwt.verify(verifier)) {
                    return key;
                }
            }
        }
        // If a known key matches the JWT's key id, the signature is invalid and fetching new keys would not help.
        boolean forged = jwt.getHeader().getKeyID() != null
                && keys.current().orElse(List.of()).stream().anyMatch(fitting::matches);
        throw new WrongException(
                "is not signed by a key in auth.jwt-keys",
                !forged && keys.missed(jwt.getHeader().getKeyID()));
    }

    private static void require(boolean holds, String otherwise) throws WrongException {
        if (!holds) {
            throw new WrongException(otherwise, false);
        }
    }
}
