package io.serviceregistry.cli.login;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The secrets of a sign-in, and their challenge according to RFC 7636. */
final class Pkce {
    private static final int SECRET_BYTES = 32;

    private Pkce() {}

    /** Returns a text that cannot be guessed, for use as a verifier or a state. {@code random} must be cryptographically secure. */
    static String newSecret(RandomGenerator random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return base64Url(secret);
    }

    /** Returns the parameters that bind an authorization request to a verifier. */
    static Map<String, String> challenge(String verifier) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(US_ASCII));
            return Map.of("code_challenge", base64Url(digest), "code_challenge_method", "S256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK supports SHA-256
        }
    }

    private static String base64Url(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
