package io.serviceregistry.node.core.quota;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Replaces the quota of a namespace, or removes it if both limits are 0. Existing data stays even if it exceeds the quota. */
public record SetQuota(String namespace, long maxInstances, long maxBytes) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.QUOTAS;
    }

    /** The operator of one namespace must not be able to raise its quota. */
    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.OPERATE, AccessScope.EVERYTHING);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(43).add(namespace).add(maxInstances).add(maxBytes);
    }
}
