package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request to create or replace the permission grant of a principal.
 *
 * @param who the principal, in the format of {@link Grant#who}
 * @param rules the complete new set of rules
 * @param note a human-readable note, or null to keep the current one
 * @param expiresAfter the registry time until the grant expires, zero for no expiry, or null to keep the current expiry
 * @param tokenHash the hash of a new token, or empty in all other cases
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

    /** Returns a request that grants the rules to a certificate identity, a JWT subject, {@code anonymous} or an existing token. */
    public static GrantRequest of(String who, List<Rule> rules) {
        return new GrantRequest(who, rules, null, null, "");
    }

    /** Returns a request that activates a new token with the given rules. Only the hash of the token is sent to the registry. */
    public static GrantRequest of(Token token, List<Rule> rules) {
        return new GrantRequest(token.who(), rules, null, null, token.hash());
    }

    /** Returns a copy of this request with the given human-readable note. */
    public GrantRequest withNote(String note) {
        return new GrantRequest(who, rules, note, expiresAfter, tokenHash);
    }

    /**
     * Returns a copy of this request whose grant expires after the given time, or never if the time is zero.
     *
     * @throws IllegalArgumentException if {@code expiresAfter} is neither zero nor at least 1 ms
     */
    public GrantRequest withExpiresAfter(Duration expiresAfter) {
        return new GrantRequest(who, rules, note, expiresAfter, tokenHash);
    }
}
