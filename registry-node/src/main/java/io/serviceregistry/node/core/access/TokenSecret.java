package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * One secret of a token. Creation and use are in the leader's wall-clock time, because they are only displayed, and registry time pauses.
 *
 * @param createdAtUnixMillis 0 if the secret is older than the feature level that records its uses
 * @param lastUsedAtUnixMillis 0 if no use is recorded
 * @param expiresAtMillis the end of the overlap in registry time, or {@link Grant#NEVER} for the current secret
 */
public record TokenSecret(String hash, long createdAtUnixMillis, long lastUsedAtUnixMillis, long expiresAtMillis)
        implements Fingerprint.Part {

    /** Creates a current secret without a recorded use. */
    public TokenSecret(String hash, long createdAtUnixMillis) {
        this(hash, createdAtUnixMillis, 0, Grant.NEVER);
    }

    public boolean isExpiredAt(long timeMillis) {
        return expiresAtMillis != Grant.NEVER && expiresAtMillis <= timeMillis;
    }

    public TokenSecret expiringAt(long timeMillis) {
        return new TokenSecret(hash, createdAtUnixMillis, lastUsedAtUnixMillis, timeMillis);
    }

    /** Returns this secret with a use. The time never decreases, although the clocks of two leaders may differ. */
    public TokenSecret usedAt(long unixMillis) {
        return new TokenSecret(hash, createdAtUnixMillis, Math.max(lastUsedAtUnixMillis, unixMillis), expiresAtMillis);
    }

    /** Compares hashes in constant time. */
    boolean matches(String other) {
        int difference = other.length() ^ hash.length();
        for (int i = 0; i < Math.min(other.length(), hash.length()); i++) {
            difference |= other.charAt(i) ^ hash.charAt(i);
        }
        return difference == 0;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(hash).add(createdAtUnixMillis).add(lastUsedAtUnixMillis).add(expiresAtMillis);
    }
}
