package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * Gives a token a new secret. Each previous secret stays valid for the overlap, unless it expires sooner. A rotation that is repeated because its
 * response was lost therefore keeps the secret that applications still use.
 *
 * @param tokenHash the hash of the new secret; empty keeps the current one
 * @param expiresAfterMillis the token's new lifetime, as in {@link SetGrant}
 */
public record RotateToken(
        String principal,
        String tokenHash,
        long overlapMillis,
        @Nullable Long expiresAfterMillis) implements GrantCommand {
    /** Maximum number of previous secrets of a token, with which a request's hash is compared. Changing it requires a new feature level. */
    public static final int MAX_PREVIOUS_SECRETS = 8;

    @Override
    public int requiredLevel() {
        return FeatureLevel.TOKEN_ROTATION;
    }

    @Override
    public boolean isRemoval() {
        return tokenHash.isEmpty() && expiresAfterMillis == null;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(50)
                .add(principal)
                .add(tokenHash)
                .add(overlapMillis)
                .add(expiresAfterMillis == null ? -1 : expiresAfterMillis);
    }
}
