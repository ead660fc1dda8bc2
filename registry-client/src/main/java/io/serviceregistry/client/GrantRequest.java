package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sets or replaces a grant.
 *
 * @param who as in {@link Grant}
 * @param rules all that he may do from now on
 * @param note for people; null leaves it as it was
 * @param expiresAfter the registry time until it ends, zero for never; null leaves it as it was
 * @param tokenHash of a new token; else empty
 */
public record GrantRequest(
        String who,
        List<Rule> rules,
        @Nullable String note,
        @Nullable Duration expiresAfter,
        String tokenHash) {
    public GrantRequest {
        Objects.requireNonNull(who, "who");
        Objects.requireNonNull(tokenHash, "tokenHash");
        if (expiresAfter != null && !expiresAfter.isZero() && expiresAfter.toMillis() <= 0) {
            throw new IllegalArgumentException("expiresAfter: " + expiresAfter + " (expected: >= 1 ms, or zero)");
        }
        rules = List.copyOf(rules);
    }

    /** For a certificate, a JWT, everybody, or a token that is there. */
    public static GrantRequest of(String who, List<Rule> rules) {
        return new GrantRequest(who, rules, null, null, "");
    }

    /** Makes a new token valid. Only its hash is sent. */
    public static GrantRequest of(Token token, List<Rule> rules) {
        return new GrantRequest(token.who(), rules, null, null, token.hash());
    }

    /** With this note. */
    public GrantRequest withNote(String note) {
        return new GrantRequest(who, rules, note, expiresAfter, tokenHash);
    }

    /** Ending after so long; zero for never. */
    public GrantRequest withExpiresAfter(Duration expiresAfter) {
        return new GrantRequest(who, rules, note, expiresAfter, tokenHash);
    }
}
