package io.serviceregistry.client.internal.admin;

import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A newly generated access token of the form {@code reg_NAME_SECRET}. It becomes valid through a {@linkplain #grant grant} or a line in a node's
 * operators file. This class is immutable.
 */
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

    /**
     * Generates a token with a random secret.
     *
     * @throws IllegalArgumentException unless {@code name} has 1 to 64 characters of {@code [A-Za-z0-9._-]}
     */
    public static Token generate(String name) {
        if (!NAME.matcher(name).matches()) {
            // The message omits the value, which may be a secret token passed by mistake.
            throw new IllegalArgumentException("invalid token name (expected: 1..64 of [A-Za-z0-9._-])");
        }
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return new Token(name, "reg_" + name + '_' + HexFormat.of().formatHex(secret));
    }

    /** Returns the full secret text of this token, which clients send to authenticate. */
    public String text() {
        return text;
    }

    /** Returns the principal name of this token as used in grants, {@code token:NAME}. */
    public String who() {
        return "token:" + name;
    }

    /** Returns the SHA-256 hash of the token text, in hexadecimal. */
    public String hash() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns the request that activates this token with the given rules. It has only the hash of the token. */
    public SetGrantRequest.Builder grant(List<Rule> rules) {
        return SetGrantRequest.newBuilder().setWho(who()).addAllRules(rules).setTokenHash(hash());
    }

    /** Returns the line for a node's {@code auth.operators} file that makes this token an operator token. */
    public String operatorLine() {
        return name + ' ' + hash();
    }

    /** Returns the principal name of this token, without the secret. */
    @Override
    public String toString() {
        return who();
    }
}
