package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Removes a remote cluster. The namespaces whose home it was become local again. */
public record RemoveRemote(String name) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.FEDERATION;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return SetRemote.PERMISSION;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(37).add(name);
    }
}
