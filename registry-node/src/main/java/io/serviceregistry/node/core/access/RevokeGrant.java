package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Revokes a principal's grant. If the principal is a token, the token becomes invalid.
 *
 * @param ifEtag the {@link Grant#etag} that the grant must have, or 0 for no condition
 */
public record RevokeGrant(String principal, long ifEtag) implements GrantCommand {
    public RevokeGrant(String principal) {
        this(principal, 0);
    }

    @Override
    public int requiredLevel() {
        return ifEtag == 0 ? FeatureLevel.ACCESS_CONTROL : FeatureLevel.CONDITIONAL_REMOVALS;
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(16).add(principal);
        if (ifEtag != 0) {
            fingerprint.add(ifEtag);
        }
    }
}
