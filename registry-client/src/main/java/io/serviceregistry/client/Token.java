package io.serviceregistry.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** A new token, {@code reg_NAME_SECRET}. A {@link GrantRequest}, or a line among a node's operators, makes it valid. Immutable. */
public final class Token {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String name;
    private final String text;

    private Token(String name, String text) {
        this.name = name;
        this.text = text;
    }

    /** One with a random secret. The name is 1 to 64 of {@code [A-Za-z0-9._-]}. */
    public static Token generate(String name) {
        if (!NAME.matcher(name).matches()) {
            // Without the value: it may be a token in the wrong place.
            throw new IllegalArgumentException("the token's name is wrong (expected: 1..64 of [A-Za-z0-9._-])");
        }
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return new Token(name, "reg_" + name + '_' + HexFormat.of().formatHex(secret));
    }

    /** The secret that its holder sends. */
    public String text() {
        return text;
    }

    /** Its holder, as grants name him. */
    public String who() {
        return "token:" + name;
    }

    /** The SHA-256 of its text, in hexadecimal digits. */
    public String hash() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Its line in the file {@code auth.operators} of a node. */
    public String operatorLine() {
        return name + ' ' + hash();
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return who();
    }
}
