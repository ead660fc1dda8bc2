package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Turns enforcement of access control on or off. */
public record SetClosed(boolean enforced) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.ACCESS_CONTROL;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.MANAGE_GRANTS;
    }

    @Override
    public boolean isInternalWithoutCaller() {
        return enforced;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(17).add(enforced);
    }
}
