package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses and hashes registry tokens, {@code reg_NAME_SECRET}. The secret has 256 random bits, so a fast hash is as safe as a slow one. */
public final class TokenFormat {
    public static final String PREFIX = "reg_";

    /** The name assigned to a malformed token. It matches no grant, and keeps parts of the secret out of messages. */
    public static final String MALFORMED_NAME = "?";

    private static final int SECRET_DIGITS = 64;
    private static final Pattern HASH = Pattern.compile("[0-9a-fA-F]{64}");

    private TokenFormat() {}

    /** Returns the SHA-256 hash of a token in lower-case hexadecimal. */
    public static String hash(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns a hexadecimal SHA-256 hash in lower case, or empty if the text is not such a hash. */
    public static Optional<String> parseHash(String text) {
        return HASH.matcher(text).matches() ? Optional.of(text.toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    /** Returns true if the text may contain a token secret, and so must not appear in messages. */
    public static boolean mayContainSecret(String text) {
        return text.contains(PREFIX) && HASH.matcher(text).find();
    }

    static String name(String token) {
        int end = token.length() - SECRET_DIGITS - 1;
        String name = end > PREFIX.length() && token.charAt(end) == '_' ? token.substring(PREFIX.length(), end) : "";
        return ClusterConfig.isValidId(name) ? name : MALFORMED_NAME;
    }
}
