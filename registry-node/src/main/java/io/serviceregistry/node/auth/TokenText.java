package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.ClusterConfig;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Tokens of the registry: {@code reg_NAME_SECRET}. The secret is 256 random bits, so a quick hash keeps it as well as a slow one. */
public final class TokenText {
    public static final String PREFIX = "reg_";

    /** Claimed by a text that only begins as a token does. No grant has this name, and no part of the secret gets into a message. */
    public static final String UNREADABLE = "?";

    private static final int SECRET_DIGITS = 64;
    private static final Pattern HASH = Pattern.compile("[0-9a-fA-F]{64}");

    private TokenText() {}

    /** The SHA-256 of a text, in small hexadecimal digits. */
    public static String hash(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** A hash as people write it, in whichever letter case. */
    public static Optional<String> findHash(String text) {
        return HASH.matcher(text).matches() ? Optional.of(text.toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    /** True for a text that may have a secret in it, and is not to be repeated. */
    public static boolean mayHoldSecret(String text) {
        return text.contains(PREFIX) && HASH.matcher(text).find();
    }

    static String name(String token) {
        int end = token.length() - SECRET_DIGITS - 1;
        String name = end > PREFIX.length() && token.charAt(end) == '_' ? token.substring(PREFIX.length(), end) : "";
        return ClusterConfig.isId(name) ? name : UNREADABLE;
    }
}
