package io.serviceregistry.node.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.serviceregistry.node.auth.AuthenticationResult.CredentialError;
import io.serviceregistry.node.config.section.JwtConfig;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.time.Clock;
import java.text.ParseException;
import java.util.Base64;
import java.util.Date;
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
final class JwtAuthenticator {
    /** Maximum number of names per JWT. Limited because every logged command of the caller contains them. */
    static final int MAX_NAMES = 32;

    /** Maximum number of cached JWTs, about 50 MB. Further JWTs are verified on every request. */
    private static final int MAX_CACHED = 100_000;

    /** Tolerance for an issuer whose clock is ahead, because a JWT is often used in the second in which it was issued. */
    private static final long CLOCK_SKEW_MILLIS = 60_000;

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
    private static final Pattern NAME = Pattern.compile(
            "[^\\p{C}*]{1," + (CallerIdentity.MAX_NAME_BYTES - CallerIdentity.JWT_PREFIX.length()) + '}');

    private record VerifiedJwt(List<String> names, long expiresAtMillis, JWK key) {}

    private static final class InvalidJwtException extends Exception {
        private final boolean retryable;

        InvalidJwtException(String reason, boolean retryable) {
            super(reason, null, false, false);
            this.retryable = retryable;
        }
    }

    private final JwtConfig config;
    private final JwtIssuerKeys keys;
    private final CallerRateLimiter rateLimiter;
    private final Clock clock;
    private final Map<String, VerifiedJwt> cache = new ConcurrentHashMap<>();

    JwtAuthenticator(JwtConfig config, JwtIssuerKeys keys, CallerRateLimiter rateLimiter, Clock clock) {
        this.config = config;
        this.keys = keys;
        this.rateLimiter = rateLimiter;
        this.clock = clock;
    }

    AuthenticationResult authenticate(String text, String hash, String address) {
        VerifiedJwt cached = cache.get(hash);
        if (cached != null && isValid(cached)) {
            return toResult(cached, address);
        }
        if (keys.current().isEmpty()) {
            String reason = "this node has not fetched the keys of the JWT issuer yet";
            return AuthenticationResult.failed(address, new CredentialError(reason, true));
        }
        try {
            VerifiedJwt verified = validate(parse(text), address);
            if (cache.size() < MAX_CACHED) {
                cache.put(hash, verified);
            }
            return toResult(verified, address);
        } catch (InvalidJwtException e) {
            return AuthenticationResult.failed(address, new CredentialError("the JWT " + e.getMessage(), e.retryable));
        } catch (RateLimitExceededException e) {
            throw e;
            // Malformed headers and characters cause runtime exceptions.
        } catch (ParseException | JOSEException | RuntimeException e) {
            return AuthenticationResult.failed(
                    address,
                    "the token is neither a registry token nor a signed JWT with valid claim types (RFC 7519)");
        }
    }

    /** Evicts cached JWTs that are no longer valid. */
    void sweep() {
        cache.values().removeIf(verified -> !isValid(verified));
    }

    /**
     * Parses a JWT, accepting only the canonical compact form of RFC 7515. The library ignores padding, unused bits and invalid characters,
     * so variants of one JWT could otherwise fill {@link #cache}. An ECDSA JWT still has two variants, because issuers sign with both s and
     * -s.
     *
     * <p>Caching one entry per signed payload would not work: processes that received the same claims in the same second would evict each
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

    private AuthenticationResult toResult(VerifiedJwt verified, String address) {
        return AuthenticationResult.of(verified.names(), address, () -> isValid(verified));
    }

    private boolean isValid(VerifiedJwt verified) {
        return clock.wallMillis() < verified.expiresAtMillis()
                && keys.current().orElse(List.of()).contains(verified.key());
    }

    /** Validates the claims of a JWT, and its signature last because that is the most expensive step. */
    private VerifiedJwt validate(SignedJWT jwt, String address)
            throws InvalidJwtException, ParseException, JOSEException {
        JWTClaimsSet claims = jwt.getJWTClaimsSet();
        require(ALGORITHMS.contains(jwt.getHeader().getAlgorithm()), "is not signed by RSA or ECDSA");
        require(config.issuer().equals(claims.getIssuer()), "has an iss that does not match auth.jwt-issuer");
        require(claims.getAudience().contains(config.audience()), "has an aud that does not match auth.jwt-audience");
        require(claims.getExpirationTime() != null, "has no exp");
        long expiresAtMillis = claims.getExpirationTime().toInstant().toEpochMilli();
        require(clock.wallMillis() < expiresAtMillis, "has expired");
        Date notBefore = claims.getNotBeforeTime();
        long latestMillis = clock.wallMillis() + CLOCK_SKEW_MILLIS;
        require(notBefore == null || notBefore.toInstant().toEpochMilli() <= latestMillis, "is not valid yet");
        return new VerifiedJwt(
                names(claim(claims.getClaims(), config.claim())), expiresAtMillis, findSigningKey(jwt, address));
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

    private List<String> names(@Nullable Object claim) throws InvalidJwtException {
        Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
        List<String> names = values.filter(value ->
                        value instanceof String name && NAME.matcher(name).matches())
                .map(name -> CallerIdentity.JWT_PREFIX + name)
                .distinct()
                .toList();
        require(
                !names.isEmpty() && names.size() <= MAX_NAMES,
                "has " + names.size() + " names in its claim " + config.claim() + " (expected: 1.." + MAX_NAMES + ')');
        return names;
    }

    private JWK findSigningKey(SignedJWT jwt, String address) throws InvalidJwtException, JOSEException {
        JWKMatcher matcher = JWKMatcher.forJWSHeader(jwt.getHeader());
        for (JWK key : keys.current().orElse(List.of())) {
            if (matcher.matches(key)) {
                rateLimiter.acquire(CallerRateLimiter.Kind.SIGNATURES, address);
                JWSVerifier verifier = JwtKeySet.verifier(key);
                if (verifier.supportedJWSAlgorithms().contains(jwt.getHeader().getAlgorithm())
                        && jwt.verify(verifier)) {
                    return key;
                }
            }
        }
        // If a known key matches the JWT's key id, the signature is invalid and fetching new keys would not help.
        boolean forged = jwt.getHeader().getKeyID() != null
                && keys.current().orElse(List.of()).stream().anyMatch(matcher::matches);
        throw new InvalidJwtException(
                "is not signed by a key in auth.jwt-keys",
                !forged && keys.onUnknownKey(jwt.getHeader().getKeyID()));
    }

    private static void require(boolean isValid, String message) throws InvalidJwtException {
        if (!isValid) {
            throw new InvalidJwtException(message, false);
        }
    }
}
