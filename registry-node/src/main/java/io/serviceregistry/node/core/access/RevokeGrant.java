package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Revokes a principal's grant. If the principal is a token, the token becomes invalid. */
public record RevokeGrant(String principal) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.ACCESS_CONTROL;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.MANAGE_GRANTS;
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
