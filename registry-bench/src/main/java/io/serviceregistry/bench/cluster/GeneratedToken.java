package io.serviceregistry.bench.cluster;

import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.Verb;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A randomly generated access token for the registry, with the requests that grant and revoke it. */
public final class GeneratedToken {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SECRET_BYTES = 32;

    private final String name;
    private final String text;

    public GeneratedToken(String name) {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        this.name = name;
        this.text = "reg_" + name + '_' + HexFormat.of().formatHex(secret);
    }

    /** Returns the principal name by which grants refer to this token. */
    public String principal() {
        return "token:" + name;
    }

    /** Returns the secret bearer token that calls carry. */
    public String text() {
        return text;
    }

    /** Returns an idempotent request that permits this token to register and discover the matching services. */
    public SetGrantRequest grant(String services) {
        return SetGrantRequest.newBuilder()
                .setRequestId(request(1))
                .setWho(principal())
                .setTokenHash(hash())
                .addRules(Rule.newBuilder()
                        .addVerbs(Verb.VERB_DISCOVER)
                        .addVerbs(Verb.VERB_REGISTER)
                        .setService(services))
                .build();
    }

    /** Returns an idempotent request that revokes this token. */
    public RevokeGrantRequest revocation() {
        return RevokeGrantRequest.newBuilder()
                .setRequestId(request(2))
                .setWho(principal())
                .build();
    }

    private RequestId.Builder request(int sequence) {
        return RequestId.newBuilder().setClientId("token-" + name).setSequence(sequence);
    }

    public String hash() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
