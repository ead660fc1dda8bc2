package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/** Revokes a principal's grant. If the principal is a token, the token becomes invalid. */
public record RevokeGrant(String principal) implements GrantCommand {
    @Override
    public int requiredLevel() {
        return FeatureLevel.ACCESS_CONTROL;
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(16).add(principal);
    }
}
